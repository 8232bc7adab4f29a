import htm from "htm";
import { h } from "preact";

/** @typedef {import("preact").ComponentChildren} Content */

/**
 * Builds elements from a template. Interpolated values become text or attribute values, never markup.
 * @type {(strings: TemplateStringsArray, ...values: unknown[]) => Content}
 */
export const html = htm.bind(h);
