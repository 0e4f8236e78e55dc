/** Exact arithmetic on decimal texts without an exponent, such as "-12.50". */

const scaleOf = (text: string): number => text.split(".")[1]?.length ?? 0;

/** Returns the number times ten to the power of `scale`. */
const scaled = (text: string, scale: number): bigint =>
  BigInt(text.replace(".", "") + "0".repeat(scale - scaleOf(text)));

export function add(a: string, b: string): string {
  const scale = Math.max(scaleOf(a), scaleOf(b));
  const sum = scaled(a, scale) + scaled(b, scale);
  const digits = String(sum < 0n ? -sum : sum).padStart(scale + 1, "0");
  const fraction = digits.slice(digits.length - scale).replace(/0+$/, "");
  return `${sum < 0n ? "-" : ""}${digits.slice(0, digits.length - scale)}${fraction && "."}${fraction}`;
}

export function compare(a: string, b: string): number {
  // Rounding keeps the order, so only numbers that round to the same need all their digits.
  const rough = Number(a) - Number(b);
  if (rough) return Math.sign(rough);
  const scale = Math.max(scaleOf(a), scaleOf(b));
  return Math.sign(Number(scaled(a, scale) - scaled(b, scale)));
}

export function divide(text: string, count: number): number {
  const scale = scaleOf(text) + 40;
  return Number(`${scaled(text, scale) / BigInt(count)}e-${scale}`);
}
