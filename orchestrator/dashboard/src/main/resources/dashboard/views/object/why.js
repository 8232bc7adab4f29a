import { Card, ObjectLink, Table } from "../../components/basics.js";
import { loaded, Notice } from "../../components/states.js";
import { useQuery } from "../../core/api.js";
import { html } from "../../core/html.js";
import { t } from "../../core/translate.js";

/** @param {import("../object.js").TabProps} props */
export function WhyTab({ target }) {
  return loaded(useQuery("why", target, 10), ({ state, fitting, refusing, help }) => {
    const rejected = refusing.map(({ reasons, nodes, count }) => [
      reasons.map(({ plugin, text }) => html`<div>${text} <span class="muted">${plugin}</span></div>`),
      html`<div class="row">
        ${nodes.map(nodeLink)}${count > nodes.length && t("and {count} more", { count: count - nodes.length })}
      </div>`,
    ]);
    const scores = fitting.map(({ node, total, points }) => [
      nodeLink(node),
      total,
      html`<div class="row">
        ${Object.entries(points).map(([plugin, value]) => value !== 0 && html`<span class="badge">${plugin} ${value}</span>`)}
      </div>`,
    ]);
    return html`<${Notice}>Pod ${target.name} ${state}.<//>
      ${rejected.length > 0 && html`<${Card} title=${t("Nodes that do not fit")}><${Table} label=${t("Nodes that do not fit")} columns=${[t("Reason"), t("Nodes")]} rows=${rejected} /><//>`}
      ${
        help.length > 0 &&
        html`<${Card} title=${t("What would help")}
          ><ul>
            ${help.map((text) => html`<li>${text}</li>`)}
          </ul><//
        >`
      }
      ${scores.length > 0 && html`<${Card} title=${t("Nodes that fit")}><${Table} label=${t("Nodes that fit")} columns=${[t("Node"), t("Score"), t("Plugins")]} rows=${scores} /><//>`}`;
  });
}

/** @param {string} name */
function nodeLink(name) {
  return html`<${ObjectLink} to=${{ resource: "nodes", kind: "Node", namespace: "", name }}>${name}<//>`;
}
