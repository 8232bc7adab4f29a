import { breakable, HealthIcon, ObjectLink, PageHeader, QueryCheckbox, QueryField } from "../components/basics.js";
import { DeletedVolumes } from "../components/deleted-volumes.js";
import { VolumeUsage } from "../components/volume-usage.js";
import { Icon } from "../components/icon.js";
import { NamespacePrompt } from "../components/namespace-prompt.js";
import { loaded, Loading, Notice, Placeholder } from "../components/states.js";
import { useOutage, useQuery } from "../core/api.js";
import { number, pluralKind } from "../core/format.js";
import { html } from "../core/html.js";
import { objectHref, parameter, route, setQuery } from "../core/router.js";
import { t, translateIfKnown } from "../core/translate.js";

/** @import { Cluster, ListWindow } from "../api.js" */

const PAGE_SIZE = 100;

/**
 * The server holds, sorts and filters the rows. The page has only those that it shows.
 * @param {{cluster: Cluster, namespace: string, resource: string}} props
 */
export function ListView({ cluster, namespace, resource }) {
  const type = cluster.resources.find((one) => one.resource === resource);
  const page = Math.max(1, parseInt(parameter("page")) || 1);
  const query = useQuery(
    "list",
    {
      resource,
      namespace: type?.namespaced === false ? "" : namespace,
      labels: parameter("labels"),
      search: parameter("search"),
      sort: sortColumn(),
      descending: parameter("descending") === "true",
      offset: (page - 1) * PAGE_SIZE,
      limit: PAGE_SIZE,
    },
    1,
    true,
  );
  const list = query.data;
  useOutage(list?.disconnectedSince);
  const title = type ? pluralKind(type) : resource;
  return html`<${PageHeader}
      title=${title}
      above=${type?.namespaced === false ? t("Cluster") : namespace || t("All namespaces")}
      beside=${list && html`<span class="badge">${number(list.total)}${list.loading && "…"}</span>`}
    />
    ${list?.truncated && html`<${Notice} icon="warning">${t("This list is too long to keep whole. Select a namespace or labels.")}<//>`}
    ${query.failure?.reason === "Forbidden" && !cluster.resources.some((one) => one.namespaced) && html`<${NamespacePrompt} user=${cluster.user} namespace=${namespace} />`}
    <div class="card flush">
      <div class="toolbar">
        <${QueryField} name="search" label=${t("Search")} />
        <${QueryField} name="labels" label=${t("Labels, such as app=web")} />
        ${list?.columns.some((column) => column.wide) && html`<${QueryCheckbox} name="wide" label=${t("All columns")} />`}
      </div>
      ${loaded(query, (data) =>
        data.matched
          ? html`<${Rows}
                list=${data}
                resource=${resource}
                label=${title}
                withNamespace=${!namespace && type?.namespaced}
              />
              <${Pages} page=${page} matched=${data.matched} />`
          : data.loading
            ? html`<${Loading} />`
            : html`<${Placeholder}
                title=${data.total || parameter("labels") ? t("Nothing matches") : t("No {kinds}", { kinds: title })}
              />`,
      )}
    </div>
    ${resource === "persistentvolumeclaims" && html`<${VolumeUsage} namespace=${namespace} /><${DeletedVolumes} namespace=${namespace} />`}`;
}

/** @param {{list: ListWindow, resource: string, label: string, withNamespace?: boolean}} props */
function Rows({ list: { columns, rows }, resource, label, withNamespace }) {
  const shown = columns.map((column, index) => ({ ...column, index })).filter(({ wide }) => !wide || parameter("wide"));
  const linked = shown.find(({ name }) => name === "Object") ?? shown[0];
  const withHealth = rows.some((row) => row.health !== "none");
  return html`<div class="scroll" tabindex="0" role="group" aria-label=${label}>
    <table class="list">
      <thead>
        <tr>
          ${shown.map(({ name }, position) => html`<${Header} name=${name} />${position === 0 && withNamespace && html`<${Header} name="Namespace" />`}`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) =>
            html`<tr key=${row.uid}>
              ${shown.map((column, position) => {
                const text = row.cells[column.index] ?? "";
                const link = row.link
                  ? html`<${ObjectLink} to=${row.link} view="events">${breakable(text)}<//>`
                  : html`<a href=${objectHref({ resource, namespace: row.namespace, name: row.name })}>${text}</a>`;
                return html`<td
                    data-label=${translateIfKnown(column.name)}
                    class=${cellClass(column.name, text, row.health)}
                  >
                    ${position === 0 && withHealth && html`<${HealthIcon} health=${row.health} />`}${column === linked ? link : text}
                  </td>
                  ${position === 0 && withNamespace && html`<td data-label=${t("Namespace")}>${row.namespace}</td>`}`;
              })}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

/**
 * @param {string} column
 * @param {string} text
 * @param {import("../api.js").Health} health
 */
function cellClass(column, text, health) {
  if (text === "<none>") return "muted";
  if (column === "Status" && health !== "ok") return health;
  if (column === "Object" || column === "Reason") return "wrap";
  return column === "Message" || text.length > 70 ? "long" : undefined;
}

/** Events start with the newest. */
function sortColumn() {
  return parameter("sort") || (route.value.path[1]?.split(".")[0] === "events" ? "Last Seen" : "");
}

/** @param {{name: string}} props */
function Header({ name }) {
  const sorted = sortColumn() === name;
  const descending = sorted && parameter("descending") === "true";
  const sort = () => setQuery({ sort: name, descending: (sorted && !descending) || undefined, page: undefined });
  return html`<th scope="col" aria-sort=${sorted ? (descending ? "descending" : "ascending") : undefined}>
    <button onClick=${sort}>
      ${translateIfKnown(name)}${sorted && html`<${Icon} name=${descending ? "down" : "up"} />`}
    </button>
  </th>`;
}

/** @param {{page: number, matched: number}} props */
function Pages({ page, matched }) {
  const last = Math.ceil(matched / PAGE_SIZE);
  if (last === 1 && page === 1) return null;
  const to = Math.min(page * PAGE_SIZE, matched);
  const from = Math.min((page - 1) * PAGE_SIZE + 1, to);
  return html`<div class="toolbar end">
    <span class="muted">${t("{from}–{to} of {total}", { from, to, total: matched })}</span>
    <button disabled=${page === 1} onClick=${() => setQuery({ page: Math.min(page - 1, last) })}>
      ${t("Previous")}
    </button>
    <button disabled=${page >= last} onClick=${() => setQuery({ page: page + 1 })}>${t("Next")}</button>
  </div>`;
}
