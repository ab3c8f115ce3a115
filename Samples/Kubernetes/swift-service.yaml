# Three instances of a Swift service that is its own database, such as Samples/Theater.
# See Deploying.md in the documentation.
#
#   kubectl create secret generic counter --from-literal=password="$(openssl rand -hex 16)"
#   kubectl apply -f swift-service.yaml
#
# More replicas than TERN_CLUSTER_SIZE are stand-bys: they serve requests, and take the seat of a voter that leaves.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: counter
spec:
  replicas: 3
  serviceName: counter-peers
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: counter}
  template:
    metadata:
      labels: {app: counter}
    spec:
      # The pause of preStop, and 30 seconds for Tern's defaults. Raise it if your requests or a worker's grace period take longer.
      terminationGracePeriodSeconds: 35
      # Kubernetes would add variables such as TERN_PORT for a service that is called tern.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: counter}}
        - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: counter}}}
      containers:
        - name: counter
          # Your image of the service.
          image: counter-service
          env:
            - {name: HTTP_HOST, value: 0.0.0.0}
            - {name: HTTP_PORT, value: "8080"}
            - {name: TERN_PORT, value: "6379"}
            - {name: TERN_DIRECTORY, value: /data}
            - {name: TERN_CLUSTER_JOIN, value: counter-peers}
            - {name: TERN_CLUSTER_SIZE, value: "3"}
            - name: TERN_PASSWORD
              valueFrom:
                secretKeyRef: {name: counter, key: password}
          ports:
            - {name: http, containerPort: 8080}
            - {name: redis, containerPort: 6379}
          # A program may open its HTTP port only after it has loaded or restored its data. This allows 30 minutes for that.
          startupProbe:
            httpGet: {path: /alive, port: http}
            periodSeconds: 2
            failureThreshold: 900
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 2
          # It fails if the process hangs, whatever the other instances do. A legal command can take 30 seconds.
          livenessProbe:
            httpGet: {path: /alive, port: http}
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 5
          # A stopping pod gets new requests until all proxies have learned of it. This delays SIGTERM, so that none meets a closed port.
          # It needs Kubernetes 1.30 or later.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            # Without a limit, Tern plans with the whole machine's memory. Keep the data below three quarters of it.
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: counter-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: counter}
  ports:
    - {name: redis, port: 6379}
---
apiVersion: v1
kind: Service
metadata:
  name: counter
spec:
  selector: {app: counter}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: counter
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: counter}
