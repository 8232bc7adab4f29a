import { isOutage } from "../core/api.js";
import { html } from "../core/html.js";
import { t } from "../core/translate.js";
import { Icon } from "./icon.js";

/** @import { Failure } from "../api.js" */
/** @import { Content } from "../core/html.js" */
/** @import { IconName } from "./icon.js" */

/**
 * Shows the data of a query, or why there is none.
 * @template T
 * @param {import("../core/api.js").Polled<T>} query
 * @param {(data: T) => Content} show
 */
export function loaded({ data, failure }, show) {
  if (data) return show(data);
  return failure ? html`<${Failed} failure=${failure} />` : html`<${Loading} />`;
}

export function Loading() {
  return html`<div class="loading" role="status" aria-label=${t("Loading")}>
    <div />
    <div />
    <div />
  </div>`;
}

/**
 * Takes the place of content that is absent.
 * @param {{icon?: IconName, title: string, children?: Content}} props
 */
export function Placeholder({ icon = "empty", title, children }) {
  return html`<div class="placeholder" data-state=${icon}>
    <${Icon} name=${icon} />
    <strong>${title}</strong>
    ${children && html`<p>${children}</p>`}
  </div>`;
}

/** @param {{failure: Failure}} props */
export function Failed({ failure }) {
  const [icon, title] = describe(failure);
  return html`<${Placeholder} icon=${icon} title=${title}
    >${failure.reason === "Stopped" ? t("Check that kontiki dashboard is still running.") : failure.message}<//
  >`;
}

/**
 * @param {Failure} failure
 * @returns {[IconName, string]}
 */
function describe(failure) {
  if (isOutage(failure)) return ["disconnected", t("Disconnected")];
  switch (failure.reason) {
    case "Forbidden":
    case "ReadOnly":
      return ["lock", t("You do not have permission to see this")];
    case "Unauthorized":
      return ["lock", t("The cluster rejects the credentials in your kubeconfig")];
    case "NotFound":
      return ["search", t("Not found")];
    case "Unsupported":
      return ["info", t("This cluster does not provide it")];
    default:
      return ["error", t("The request failed")];
  }
}

/** @param {{icon?: IconName, children: Content}} props */
export function Notice({ icon = "info", children }) {
  return html`<div class="notice ${icon}" role=${icon === "info" ? "note" : "alert"}>
    <${Icon} name=${icon} />
    <div>${children}</div>
  </div>`;
}
