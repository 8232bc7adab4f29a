import { pluralKind } from "../core/format.js";
import { html } from "../core/html.js";
import { href, route } from "../core/router.js";
import { t } from "../core/translate.js";
import { Icon } from "./icon.js";

/** @import { Cluster } from "../api.js" */

/** @type {[import("../core/translate.js").Text, string][]} */
const SECTIONS = [
  ["Workloads", "pods deployments.apps statefulsets.apps daemonsets.apps jobs.batch cronjobs.batch"],
  ["Network", "services ingresses.networking.k8s.io networkpolicies.networking.k8s.io"],
  ["Config and storage", "configmaps secrets persistentvolumeclaims"],
  ["Cluster", "nodes namespaces events"],
];

/**
 * Links to the views, and to the common kinds that the user may list.
 * @param {{cluster: Cluster}} props
 */
export function Navigation({ cluster }) {
  const [view = "", resource] = route.value.path;
  /** @type {(name: string, icon: import("./icon.js").IconName, text: string) => unknown} */
  const viewLink = (name, icon, text) =>
    html`<a href=${href([name])} aria-current=${view === name && "page"}><${Icon} name=${icon} />${text}</a>`;
  const sections = SECTIONS.map(([title, ids]) => ({
    title,
    types: ids.split(" ").flatMap((id) => cluster.resources.filter((type) => type.resource === id)),
  }));
  return html`<nav id="navigation" aria-label=${t("Main")}>
    ${viewLink("", "overview", t("Overview"))} ${cluster.history && viewLink("changes", "history", t("Changes"))}
    ${viewLink("control-plane", "server", t("Control plane"))} ${viewLink("kinds", "kinds", t("All kinds"))}
    ${sections.map(
      ({ title, types }) =>
        types.length > 0 &&
        html`<div class="section">${t(title)}</div>
          ${types.map(
            (type) =>
              html`<a href=${href(["list", type.resource])} aria-current=${resource === type.resource && "page"}
                >${pluralKind(type)}</a
              >`,
          )}`,
    )}
    <p class="muted">${cluster.user}<br />${cluster.version}</p>
  </nav>`;
}
