import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import typescript from "typescript-eslint";

// Everything that makes the browser parse a string as markup.
const markup =
  "/\\b(innerHTML|outerHTML|dangerouslySetInnerHTML|insertAdjacentHTML|setHTMLUnsafe|parseHTMLUnsafe|createContextualFragment|DOMParser|srcdoc)\\b/i";
const message = "Text from the cluster must stay text. Build elements with html`...`.";

export default defineConfig(
  { ignores: ["target", "eslint.config.js"] },
  js.configs.recommended,
  typescript.configs.recommendedTypeChecked,
  {
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      eqeqeq: "error",
      "no-eval": "error",
      "no-script-url": "error",
      "no-undef": "off", // tsc checks this.
      "no-var": "error",
      "no-empty-pattern": ["error", { allowObjectPatternsAsParameters: true }], // Playwright requires them.
      "prefer-const": "error",
    },
  },
  {
    files: ["src/main/**"],
    rules: {
      "no-restricted-properties": [
        "error",
        { object: "document", property: "write", message },
        { object: "document", property: "writeln", message },
      ],
      "no-restricted-syntax": [
        "error",
        { selector: `Identifier[name=${markup}]`, message },
        { selector: `Literal[value=${markup}]`, message },
        { selector: `TemplateElement[value.raw=${markup}]`, message },
      ],
    },
  },
);
