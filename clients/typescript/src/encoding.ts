/** Base64, UTF-8, and JSON that keeps all digits of whole numbers. Node's Buffer is only a faster way. */

const hasBuffer = typeof Buffer !== "undefined";
let encoder: InstanceType<typeof TextEncoder> | undefined;
let decoder: InstanceType<typeof TextDecoder> | undefined;

export const utf8 = (text: string): Uint8Array =>
  hasBuffer ? new Uint8Array(Buffer.from(text)) : (encoder ??= new TextEncoder()).encode(text);

/** Returns the bytes themselves if they are not UTF-8. */
export function textOrBytes(stored: string | Uint8Array): string | Uint8Array {
  if (typeof stored === "string") {
    return stored;
  }
  if (hasBuffer) {
    // Jest's jsdom has no TextDecoder. Only UTF-8 comes back from a text unchanged.
    const text = Buffer.from(stored).toString();
    return !text.includes("\uFFFD") || Buffer.from(text).equals(stored) ? text : stored;
  }
  try {
    return (decoder ??= new TextDecoder("utf-8", { fatal: true, ignoreBOM: true })).decode(stored);
  } catch {
    return stored;
  }
}

/** Returns a function that works like `textOrBytes` on a part of these bytes, and is faster. */
export function textsIn(bytes: Uint8Array): (start: number, end: number) => string | Uint8Array {
  const buffer = hasBuffer ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) : undefined;
  return (start, end) => {
    const text = buffer?.toString("utf8", start, end);
    return text === undefined || text.includes("\uFFFD") ? textOrBytes(bytes.subarray(start, end)) : text;
  };
}

export function byteLength(data: string | Uint8Array): number {
  if (typeof data !== "string") {
    return data.length;
  }
  return hasBuffer ? Buffer.byteLength(data) : utf8(data).length;
}

/** Returns a function that writes bytes or UTF-8 into the target, and returns the number of bytes. */
export function writerInto(target: Uint8Array): (data: string | Uint8Array, at: number) => number {
  const buffer = hasBuffer ? Buffer.from(target.buffer, target.byteOffset, target.length) : undefined;
  return (data, at) => {
    if (buffer && typeof data === "string") {
      return buffer.write(data, at);
    }
    const bytes = typeof data === "string" ? utf8(data) : data;
    target.set(bytes, at);
    return bytes.length;
  };
}

export function requireWellFormed(text: string): string {
  if (!text.isWellFormed()) {
    throw new TypeError("The string has an unpaired surrogate, which UTF-8 cannot encode.");
  }
  return text;
}

export function toBase64(data: string | Uint8Array): string {
  if (typeof data === "string") {
    requireWellFormed(data);
  }
  if (hasBuffer) {
    return Buffer.from(data).toString("base64");
  }
  return (typeof data === "string" ? utf8(data) : data).toBase64();
}

export const fromBase64 = (text: string): Uint8Array =>
  hasBuffer ? new Uint8Array(Buffer.from(text, "base64")) : Uint8Array.fromBase64(text);

/** `randomUUID` needs HTTPS in a browser. It also has a cache, which the copies that resume from a snapshot would share. */
export const randomText = (): string => crypto.getRandomValues(new Uint32Array(4)).join("-");

export const kindOf = (value: unknown): string => Object.prototype.toString.call(value).slice("[object ".length, -1);

/** Works like JSON.stringify, but writes a bigint, and refuses what would turn into null or nothing. */
export function toJson(data: unknown): string {
  const json = JSON.stringify(data, function (this: Record<string, unknown>, name, value: unknown) {
    if (value === null && kindOf(this[name]) === "Date") {
      throw new TypeError("JSON has no invalid Date.");
    }
    if (typeof value === "number" && !Number.isFinite(value)) {
      throw new TypeError(`JSON has no ${value}.`);
    }
    if (typeof value === "object" && value && !Array.isArray(value) && kindOf(value) !== "Object") {
      throw new TypeError(`JSON has no ${kindOf(value)}. Pass plain objects and arrays.`);
    }
    return typeof value === "bigint" ? JSON.rawJSON(String(value)) : value;
  }) as string | undefined;
  if (json === undefined) {
    throw new TypeError(`JSON has no ${typeof data}. For a tombstone, pass null.`);
  }
  return json;
}

/** Works like JSON.parse, but a whole number above 2^53 becomes a bigint. */
export function fromJson(text: string): unknown {
  // A reviver is slow, and most texts have no such number.
  if (!/(?:^|[\s:,[-])\d{16}/.test(text)) {
    return JSON.parse(text);
  }
  return JSON.parse(text, (_, value: unknown, { source = "" }) =>
    /^-?\d{16,}$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value,
  );
}

/** The pattern spares most texts the parser. */
export function isJson(text: string): boolean {
  try {
    return (
      /^(-?[\d.]+([eE][+-]?\d+)?|true|false|null|["[{].*["\]}])$/s.test(text.trim()) && JSON.parse(text) !== undefined
    );
  } catch {
    return false;
  }
}

/** Parses valid JSON so that `toJson` writes each number as it stands there. */
export const parseExactly = (text: string): unknown =>
  JSON.parse(text, (_, value: unknown, { source = "" }) =>
    typeof value === "number" && String(value) !== source ? JSON.rawJSON(source) : value,
  );

/** Gives each number that is unchanged the digits that it has in `exact`, which `parseExactly` has made. */
export function withDigits(value: unknown, exact: unknown): unknown {
  if (JSON.isRawJSON(exact)) {
    return value === Number(exact.rawJSON) ? exact : value;
  }
  if (Array.isArray(value) && Array.isArray(exact)) {
    return value.map((each, i) => withDigits(each, exact[i]));
  }
  if (kindOf(exact) !== "Object" || kindOf(value) !== "Object" || "toJSON" in (value as object)) {
    return value;
  }
  const fields = Object.entries(value as object);
  return Object.fromEntries(
    fields.map(([name, each]) => [name, withDigits(each, (exact as Record<string, unknown>)[name])]),
  );
}

/** Compares plain data. The order of fields does not count. */
export function isSame(a: unknown, b: unknown): boolean {
  if (a === b || !a || !b || typeof a !== "object" || typeof b !== "object") {
    return a === b;
  }
  const fields = Object.entries(a);
  return (
    fields.length === Object.keys(b).length && fields.every(([name, value]) => isSame(value, Reflect.get(b, name)))
  );
}
