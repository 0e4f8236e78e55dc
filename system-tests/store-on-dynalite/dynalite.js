// Runs dynalite, an emulator of DynamoDB, on a free port, and prints the port. ./run installs and starts it.
// docs/internals/emulators.md lists what dynalite gets wrong. Two of these faults would end tests of the contract before
// their other cases, so this script corrects them. The files of the package stay as they are.
const Module = require("node:module");

const corrections = new Map([
  // The condition "=" is false for equal lists and maps.
  [
    "!valsEqual(attrVal, compVal)) return false",
    "!(/^[LM]$/.test(attrType) ? require('util').isDeepStrictEqual(structuredClone(attrVal), structuredClone(compVal))" +
      " : valsEqual(attrVal, compVal))) return false",
  ],
  // The bounds of BETWEEN are compared in UTF-16, and not in UTF-8.
  [
    "toLexiStr(attrVal, attrType) <= toLexiStr(compVal, attrType)",
    "Buffer.from(toLexiStr(attrVal, attrType)).compare(Buffer.from(toLexiStr(compVal, attrType))) <= 0",
  ],
]);

const compile = Module.prototype._compile;
Module.prototype._compile = function (source, ...rest) {
  for (const [wrong, right] of corrections) {
    if (source.includes(wrong)) {
      source = source.replace(wrong, () => right);
      corrections.delete(wrong);
    }
  }
  return compile.call(this, source, ...rest);
};
const dynalite = require("dynalite");
if (corrections.size > 0) {
  throw new Error(`This version of dynalite does not have the code to correct: ${[...corrections.keys()]}`);
}

const server = dynalite({ createTableMs: 0 }).listen(0, "127.0.0.1", () => console.log(String(server.address().port)));
