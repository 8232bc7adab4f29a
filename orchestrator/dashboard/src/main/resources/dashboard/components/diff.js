import { html } from "../core/html.js";
import { t } from "../core/translate.js";

/** @param {{fields: import("../api.js").FieldChange[]}} props */
export function Diff({ fields }) {
  return html`<div class="diff" tabindex="0" role="group" aria-label=${t("Differences")}>
    ${fields.map(
      ({ path, before, after }) => html`
        ${path && html`<div class="path">${path}</div>`} ${lines(before).map((line) => html`<del>${line}</del>`)}
        ${lines(after).map((line) => html`<ins>${line}</ins>`)}
      `,
    )}
  </div>`;
}

/** @param {string | undefined} text */
function lines(text) {
  return text?.replace(/\n$/, "").split("\n") ?? [];
}
