// Figures and times as people read them.

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const oneDigit = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
const twoDigits = new Intl.NumberFormat("en", { maximumFractionDigits: 2 });

/// `1,234`; `12.5`; `0.42`
export function number(value) {
  if (!Number.isFinite(value)) return "–";
  const size = Math.abs(value);
  return (size >= 100 ? whole : size >= 10 ? oneDigit : twoDigits).format(value);
}

export const count = (value, one, many = one + "s") => `${number(value)} ${value === 1 ? one : many}`;

export function bytes(value) {
  if (!Number.isFinite(value)) return "–";
  const units = ["B", "KB", "MB", "GB", "TB", "PB"];
  let unit = 0;
  while (Math.abs(value) >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${number(value)} ${units[unit]}`;
}

/// From microseconds to days.
export function duration(milliseconds) {
  if (!Number.isFinite(milliseconds)) return "–";
  if (milliseconds < 1) return `${number(milliseconds * 1000)} µs`;
  if (milliseconds < 1000) return `${number(milliseconds)} ms`;
  const seconds = milliseconds / 1000;
  if (seconds < 60) return `${number(seconds)} s`;
  const units = [["d", 86400], ["h", 3600], ["min", 60], ["s", 1]];
  const first = units.findIndex(([, length]) => seconds >= length);
  const [name, length] = units[first];
  const [nextName, nextLength] = units[first + 1];
  const rest = Math.floor((seconds % length) / nextLength);
  return `${whole.format(Math.floor(seconds / length))} ${name}${rest ? ` ${rest} ${nextName}` : ""}`;
}

const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const day = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

/// The time of day, with the date unless it is today.
export function time(milliseconds) {
  const date = new Date(milliseconds);
  if (Number.isNaN(date.getTime())) return "–";
  const isToday = date.toDateString() === new Date().toDateString();
  return isToday ? clock.format(date) : `${day.format(date)} ${clock.format(date)}`;
}

const dayAndClock = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium", timeZone: "UTC" });

/// A stored date, in the zone in which filters take it; null if the text is not ISO 8601.
export const moment = (text) =>
  /^\d{4}-\d\d-\d\dT/.test(text) && !Number.isNaN(Date.parse(text)) ? `${dayAndClock.format(new Date(text))} UTC` : null;

export const ago = (milliseconds) => {
  const passed = Date.now() - milliseconds;
  return passed < 2000 ? "just now" : `${duration(Math.floor(passed / 1000) * 1000)} ago`;
};

/// `calls=1,usec=109` of INFO as an object.
export const parts = (text) => Object.fromEntries((text ?? "").split(",").map((part) => part.split("=")));
