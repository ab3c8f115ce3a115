# Three servers that find each other, elect a leader and take every command on any of them. See Deploying.md in the documentation.
#
#   kubectl create secret generic tern --from-literal=password="$(openssl rand -hex 16)"
#   kubectl apply -f tern-server.yaml
#
# Clients connect to tern:6379. To resize, change `replicas` and `--tern-size` together.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tern
spec:
  replicas: 3
  serviceName: tern-peers
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: tern}
  template:
    metadata:
      labels: {app: tern}
    spec:
      # Includes the pause of preStop. A handover then takes up to shutdown-timeout, which is 10 seconds. The files are synced after it.
      terminationGracePeriodSeconds: 35
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        # Otherwise each start changes the owner of all files, and the member takes its directory for a copy.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: tern}}
        - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: tern}}}
      containers:
        - name: tern
          # Built from Samples/Docker/Dockerfile, and pushed to your registry.
          image: tern
          args: [
            tern-server, --dir, /data, --tern-join, tern-peers, --tern-size, "3", --tern-cluster, mymaster,
            --requirepass, $(REDISCLI_AUTH),
          ]
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef: {name: tern, key: password}
          ports:
            - {name: redis, containerPort: 6379}
            - {name: sentinel, containerPort: 26379}
          readinessProbe:
            exec:
              command: [tern-server, --ready, 127.0.0.1]
            periodSeconds: 2
            timeoutSeconds: 6
          # It fails if the process hangs, whatever the other instances do. A legal command can take 30 seconds.
          livenessProbe:
            exec:
              command: [tern-server, --alive, 127.0.0.1]
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 5
          # A stopping pod gets new connections until all proxies have learned of it. This delays SIGTERM, so that none meets a closed port.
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
# One name for all instances, including those that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: tern-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: tern}
  ports:
    - {name: redis, port: 6379}
---
apiVersion: v1
kind: Service
metadata:
  name: tern
spec:
  selector: {app: tern}
  ports:
    - {name: redis, port: 6379}
    - {name: sentinel, port: 26379}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tern
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: tern}
