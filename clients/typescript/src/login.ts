/** Where the API is, and who calls it. The rules are those of the commands. */

import { toBase64 } from "./encoding.ts";
import { TidemarkError } from "./errors.ts";
import type { Body } from "./exchange.ts";

/** A value, or a function that gives the current one for each request. */
type Renewable<T> = T | (() => T | Promise<T>);

interface AwsCredentials {
  accessKeyId: string;
  secretAccessKey: string;
  sessionToken?: string | undefined;
}

export interface ConnectOptions {
  /** By default TIDEMARK_TOKEN. */
  token?: Renewable<string>;
  /** By default TIDEMARK_USER. */
  user?: string;
  /** By default TIDEMARK_PASSWORD. */
  password?: Renewable<string>;
  /** A PEM file with the only certificates to trust; by default TIDEMARK_CA. */
  ca?: string;
  /** Signs requests although the URL is not one of AWS, as for a custom domain. */
  sign?: boolean;
  /** By default AWS_ACCESS_KEY_ID and the others, as on Lambda. A provider of the AWS SDK works too. */
  credentials?: Renewable<AwsCredentials>;
  /** The timeout for a request, including all its retries; 60,000 by default. */
  timeoutMs?: number;
}

export interface Login {
  headers(method: string, url: string, body: Body | undefined): Promise<Record<string, string>>;
  /** What to check after status 401, or after a 403 of a gateway. */
  advice: string;
  canRenew?: boolean;
}

const GATEWAY = /\.execute-api\.([a-z0-9-]+)\.amazonaws\.com(\.cn)?$/;
export const THIS_MACHINE = /^(localhost|127(\.\d{1,3}){3}|\[::1])$/;

const environment = (): Record<string, string | undefined> =>
  typeof process === "undefined" ? {} : (process.env ?? {});
export const variable = (name: string): string | undefined => environment()[name]?.trim() || undefined;
const current = async <T>(value: Renewable<T>): Promise<T> =>
  typeof value === "function" ? (value as () => T | Promise<T>)() : value;

export function checkedUrl(given: string | undefined, expectsTls: boolean): string {
  const text = given || (variable("TIDEMARK_URL") ?? (expectsTls ? "localhost:8080" : "127.0.0.1:8080"));
  const url = (text.includes("://") ? text : `${expectsTls ? "https" : "http"}://${text}`).replace(/\/+$/, "");
  // The message leaves out the URL, which may have a password.
  if (!/^https?:\/\/[^\s@?#]+$/.test(url) || !isUrl(url)) {
    throw new TidemarkError("The URL must look like http://127.0.0.1:8080, without a user or a query.");
  }
  return url;
}

/** Prefers an option to each variable of the environment. */
export function chooseLogin(url: string, options: ConnectOptions): Login {
  const { protocol, hostname } = new URL(url);
  const gatewayRegion = GATEWAY.exec(hostname)?.[1];
  const sign = options.sign || options.credentials !== undefined;
  if (options.user && (sign || gatewayRegion)) {
    throw new TidemarkError(
      "API Gateway does not support a user and a password. Omit the user, or use the URL of a server.",
    );
  }
  const user = options.user ?? (options.token || gatewayRegion ? undefined : variable("TIDEMARK_USER"));
  const token = options.token ?? variable("TIDEMARK_TOKEN");
  if (sign || (gatewayRegion && !token)) {
    return signature(gatewayRegion ?? variable("AWS_REGION"), options.credentials ?? credentialsOfEnvironment);
  }
  if (!user) {
    return token ? withToken(token) : NOBODY;
  }
  if (protocol !== "https:" && !THIS_MACHINE.test(hostname)) {
    throw new TidemarkError(`The password would be sent unencrypted to ${url}. Use a URL that starts with https://.`);
  }
  // Editors add a byte order mark and line ends to the file that fills the variable.
  return withPassword(user, options.password ?? environment().TIDEMARK_PASSWORD?.replace(/^\uFEFF|[\r\n]+$/g, ""));
}

const NOBODY: Login = {
  headers: () => Promise.resolve({}),
  advice:
    "Authentication is required. Set TIDEMARK_USER and TIDEMARK_PASSWORD, or TIDEMARK_TOKEN." +
    " For an API Gateway with a custom domain, pass sign: true.",
};

function withToken(token: Renewable<string>): Login {
  return {
    async headers() {
      const text = await current(token);
      if (!/^[!-~]+$/.test(text)) {
        throw new TidemarkError('Pass only the token, without "Bearer" and without spaces.');
      }
      return { authorization: `Bearer ${text}` };
    },
    advice: "The token has expired, is not valid, or lacks the scope for this call.",
    canRenew: typeof token === "function",
  };
}

function withPassword(user: string, password: Renewable<string> | undefined): Login {
  if (user.includes(":") || !password) {
    throw new TidemarkError("Set TIDEMARK_USER to the user name only, and TIDEMARK_PASSWORD to the password.");
  }
  return {
    headers: async () => ({ authorization: `Basic ${toBase64(`${user}:${await current(password)}`)}` }),
    advice: `The name or the password of ${user} is wrong.`,
  };
}

function credentialsOfEnvironment(): AwsCredentials {
  const [accessKeyId, secretAccessKey] = [variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY")];
  if (!accessKeyId || !secretAccessKey) {
    throw new TidemarkError(
      "No AWS credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For a profile or the role of a" +
        " container, pass credentials: fromNodeProviderChain(), from @aws-sdk/credential-providers.",
    );
  }
  return { accessKeyId, secretAccessKey, sessionToken: variable("AWS_SESSION_TOKEN") };
}

function signature(region: string | undefined, credentials: Renewable<AwsCredentials>): Login {
  if (!region) {
    throw new TidemarkError("Signing requests requires the region of the API. Set AWS_REGION.");
  }
  return {
    async headers(method, url, body) {
      const { AwsV4Signer } = await import("aws4fetch");
      const { accessKeyId, secretAccessKey, sessionToken } = await current(credentials);
      const keys = { accessKeyId, secretAccessKey, sessionToken };
      const signer = new AwsV4Signer({ method, url, body, region, service: "execute-api", ...keys });
      return Object.fromEntries((await signer.sign()).headers);
    },
    advice:
      "Your AWS identity needs the IAM permission execute-api:Invoke for this call, and credentials that have not" +
      " expired.",
  };
}

/** Jest's jsdom has no `URL.canParse`. */
function isUrl(text: string): boolean {
  try {
    return Boolean(new URL(text));
  } catch {
    return false;
  }
}
