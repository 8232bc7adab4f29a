import { Meter, PageHeader } from "../components/basics.js";
import { loaded, Loading } from "../components/states.js";
import { isOutage, useQuery } from "../core/api.js";
import { bytes, cores, number, pluralKind } from "../core/format.js";
import { html } from "../core/html.js";
import { href } from "../core/router.js";
import { t } from "../core/translate.js";
import { ProblemList } from "./problems.js";

/** @import { Capacity, Overview } from "../api.js" */

/** @param {{namespace: string}} props */
export function OverviewView({ namespace }) {
  const overview = useQuery("overview", { namespace }, 3);
  const problems = useQuery("problems", { namespace }, 3);
  return html`<${PageHeader} title=${t("Overview")} above=${namespace || t("All namespaces")} />
    ${!(overview.failure && isOutage(overview.failure) && !overview.data) && loaded(overview, (data) => (data.loading ? html`<${Loading} />` : html`<${Tiles} overview=${data} />`))}
    ${loaded(problems, (data) => html`<${ProblemList} problems=${data} />`)}`;
}

/** @param {{overview: Overview}} props */
function Tiles({ overview: { nodes, cpu, memory, workloads } }) {
  const counts = [
    ...(nodes ? [{ resource: "nodes", kind: "Node", total: nodes.total, healthy: nodes.ready }] : []),
    ...workloads.filter((count) => count.total > 0 || count.resource === "pods"),
  ];
  return html`<div class="tiles">
    ${counts.map(({ resource, kind, total, healthy }) => {
      const health = healthy < total ? "warning" : "ok";
      return html`<a class="tile" href=${href(["list", resource])}>
        <span class="muted">${pluralKind({ resource, kind })}</span>
        <span class="amount"><b>${number(healthy)}</b><span class="muted">/ ${number(total)}</span></span>
        <${Meter} value=${healthy} max=${total} health=${health} />
        <small class=${healthy < total ? health : "muted"}
          >${healthy < total ? t("{count} not healthy", { count: total - healthy }) : t("All healthy")}</small
        >
      </a>`;
    })}
    <${CapacityTile} title="CPU" capacity=${cpu} format=${cores} />
    <${CapacityTile} title=${t("Memory")} capacity=${memory} format=${bytes} />
  </div>`;
}

/** @param {{title: string, capacity: Capacity, format: (value: number) => string}} props */
function CapacityTile({ title, capacity: { allocatable, requested, used }, format }) {
  return html`<div class="tile">
    <span class="muted">${title} · ${used === undefined ? t("requested") : t("used")}</span>
    <span class="amount">
      <b>${format(used ?? requested)}</b>
      ${allocatable !== undefined && html`<span class="muted">/ ${format(allocatable)}</span>`}
    </span>
    ${allocatable !== undefined && html`<${Meter} value=${used ?? requested} max=${allocatable} />`}
    ${used !== undefined && html`<small class="muted">${t("{amount} requested", { amount: format(requested) })}</small>`}
  </div>`;
}
