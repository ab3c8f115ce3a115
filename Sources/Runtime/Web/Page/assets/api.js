// Requests to the server part.

export const session = { user: null, needsLogin: false, canWrite: false, csrf: "", kind: "server", hasSentinel: false };

export class Failure extends Error {
  /// `status` is 0 if there is no answer.
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/// Called when the user has to log in again.
export const onLogin = { do: () => {} };

export async function request(path, body, signal) {
  let answer;
  try {
    answer = await fetch(path, {
      signal,
      ...(body && {
        method: "POST",
        headers: { "Content-Type": "application/json", "X-Tern-CSRF": session.csrf ?? "" },
        body: JSON.stringify(body),
      }),
    });
  } catch {
    throw new Failure("The node does not answer.", 0);
  }
  const json = await answer.json().catch(() => ({ error: `The node answers with the status ${answer.status}.` }));
  if (answer.ok) return json;
  if (answer.status === 401 && path !== "api/login") onLogin.do();
  throw new Failure(json.error, answer.status);
}

export async function loadSession() {
  return Object.assign(session, await request("api/session"));
}

export async function logIn(user, password) {
  return Object.assign(session, await request("api/login", { user, password }));
}

/// Runs several commands on one connection. An error is the reply of its command.
export async function batch(db, commands) {
  const replies = [];
  for (let start = 0; start < commands.length; start += 500) {
    replies.push(...(await request("api/command", { db, batch: commands.slice(start, start + 500) })).replies);
  }
  return replies;
}

/// Runs one command. An error is thrown.
export async function run(db, ...args) {
  return checked((await request("api/command", { db, args })).reply);
}

/// The same in database 0, where a follower's reply includes all acknowledged writes.
export async function runFresh(...args) {
  return checked((await request("api/command", { args, isFresh: true })).reply);
}

export async function askSentinel(...args) {
  return checked((await request("api/command", { db: 0, args, ...(session.hasSentinel && { to: "sentinel" }) })).reply);
}

export function checked(reply) {
  if (reply?.error !== undefined || reply?.refused !== undefined) throw new Failure(reply.error ?? reply.refused, 200);
  return reply;
}

/// A map as an array of pairs; servers that speak RESP2 send it as a flat array.
export function pairs(reply) {
  if (!Array.isArray(reply)) return reply?.map ?? [];
  return Array.isArray(reply[0]) ? reply : reply.flatMap((item, index) => (index % 2 ? [] : [[item, reply[index + 1]]]));
}

export const toNumber = (reply) => (reply === null ? NaN : Number(reply?.int ?? reply?.double ?? reply));
