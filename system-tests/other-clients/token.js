// Acts as an issuer of tokens: writes its public key to a file, and prints a token for the subject "app".
// usage: token.js JWKS_FILE
const crypto = require("crypto");
const fs = require("fs");

const { publicKey, privateKey } = crypto.generateKeyPairSync("rsa", { modulusLength: 2048 });
fs.writeFileSync(process.argv[2], JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1" }] }));

const now = Math.floor(Date.now() / 1000);
const claims = { iss: "https://issuer.example.com", aud: "tidemark", sub: "app", iat: now, exp: now + 3600 };
const signed = [{ alg: "RS256", kid: "1" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
console.log(`${signed}.${crypto.sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`);
