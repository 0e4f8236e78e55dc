// ESLint's recommended rules. The web page runs in a browser, all other scripts in Node.js.
const js = require("@eslint/js");
const globals = require("globals");

const page = ["server/src/main/resources/ui/**"];

module.exports = [
  js.configs.recommended,
  { files: page, languageOptions: { globals: globals.browser } },
  { ignores: page, languageOptions: { globals: globals.node } },
];
