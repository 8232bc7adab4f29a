import { chinese } from "./chinese.js";
import { language } from "./preferences.js";

/** @typedef {keyof typeof chinese} Text */

/**
 * Translates a text of the page, and fills its {placeholders}. The type check fails if the table lacks the text.
 * @param {Text} text
 * @param {Record<string, string | number>} values
 */
export function t(text, values = {}) {
  return translateIfKnown(text).replace(/\{(\w+)\}/g, (_, /** @type {string} */ name) =>
    (values[name] ?? "").toLocaleString("en"),
  );
}

/**
 * Translates a text from the server, such as a column's name, if the table has it.
 * @param {string} text
 */
export function translateIfKnown(text) {
  return language.value === "zh" && Object.hasOwn(chinese, text) ? chinese[/** @type {Text} */ (text)] : text;
}
