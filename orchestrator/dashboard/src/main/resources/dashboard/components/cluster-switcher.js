import { useQuery } from "../core/api.js";
import { html } from "../core/html.js";
import { context, href, route } from "../core/router.js";
import { t } from "../core/translate.js";

/** The contexts do not change while the dashboard runs. */
const POLL_SECONDS = 3600;

/**
 * Names the selected cluster and offers the others, even if it is unreachable.
 * @param {{cluster?: import("../api.js").Cluster}} props
 */
export function ClusterSwitcher({ cluster }) {
  const contexts = useQuery("contexts", {}, POLL_SECONDS).data?.contexts ?? [];
  const selected = context || (contexts[0] ?? "");
  if (contexts.every((name) => name === selected)) {
    return html`<span class="context" title=${cluster?.server}>${cluster?.context}</span>`;
  }
  const onChange = (/** @type {{currentTarget: {value: string}}} */ { currentTarget }) => {
    const [view = "", resource = ""] = route.value.path;
    const path = view === "object" ? ["list", resource] : route.value.path;
    location.assign(`/?context=${encodeURIComponent(currentTarget.value)}${href(path, { namespace: undefined })}`);
    // The Back button can restore this page as it is now.
    currentTarget.value = selected;
  };
  return html`<select
    class="cluster"
    aria-label=${t("Cluster")}
    title=${cluster?.server}
    value=${selected}
    onChange=${onChange}
  >
    ${[...new Set([...contexts, selected])].map((name) => html`<option value=${name}>${name}</option>`)}
  </select>`;
}
