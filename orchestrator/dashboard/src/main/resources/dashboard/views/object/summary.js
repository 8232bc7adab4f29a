import { Badge, Card, Definitions, ObjectLink, Table, Time } from "../../components/basics.js";
import { html } from "../../core/html.js";
import { href } from "../../core/router.js";
import { t, translateIfKnown } from "../../core/translate.js";
import { Tree } from "./tree.js";

/** @import { ObjectSummary } from "../../api.js" */
/** @import { Content } from "../../core/html.js" */

const LONG_VALUE_LENGTH = 200;

/** @param {import("../object.js").TabProps} props */
export function SummaryTab({ target, object }) {
  const { containers, conditions, data, labels, annotations } = object;
  const isWorkload = containers.length > 0 && target.resource !== "pods" && !object.deleted;
  return html`<div class="halves">
      <${Card} title=${t("Details")}><${Definitions} entries=${details(object)} /><//>
      <${Card} title=${t("Labels and annotations")}>
        ${Object.keys({ ...labels, ...annotations }).length === 0 && html`<p class="muted">${t("None")}</p>`}
        <div class="row">
          ${Object.entries(labels).map(([key, value]) => html`<a class="badge" href=${href(["list", object.ref.resource], { labels: `${key}=${value}` })}>${key}=${value}</a>`)}
        </div>
        <${Values} values=${annotations} />
      <//>
    </div>
    ${isWorkload && html`<${Card} title="Pods"><${Tree} target=${target} ownOnly /><//>`}
    ${containers.length > 0 && html`<${Card} title=${t("Containers")}>${containers.map((one) => html`<${Container} container=${one} />`)}<//>`}
    ${Object.keys(data).length > 0 && html`<${Card} title=${t("Data")}><${Values} values=${data} /><//>`}
    ${
      conditions.length > 0 &&
      html`<${Card} title=${t("Conditions")}>
        <${Table}
          label=${t("Conditions")}
          columns=${[t("Type"), t("Status"), t("Reason"), t("Message"), t("Last transition")]}
          rows=${conditions.map((one) => [one.type, one.status, one.reason, one.message, html`<${Time} value=${one.time} />`])}
        />
      <//>`
    }`;
}

/** @param {ObjectSummary} object */
function details({ created, owners, fields }) {
  /** @type {[string, Content][]} */
  const entries = fields.map(({ name, value, link }) => [
    translateIfKnown(name),
    link ? html`<${ObjectLink} to=${link}>${value}<//>` : value,
  ]);
  for (const owner of owners) entries.push([t("Owner"), html`<${ObjectLink} to=${owner} />`]);
  if (created) entries.push([t("Creation time"), html`<${Time} value=${created} />`]);
  return entries;
}

/** @param {{values: Record<string, string>}} props */
function Values({ values }) {
  const entries = Object.entries(values).map(([key, value]) => [
    key,
    value.length > LONG_VALUE_LENGTH
      ? html`<details>
          <summary>${t("{count} characters", { count: value.length })}</summary>
          <pre>${value}</pre>
        </details>`
      : html`<pre>${value}</pre>`,
  ]);
  return entries.length > 0 && html`<${Definitions} entries=${entries} />`;
}

/** @param {{container: ObjectSummary["containers"][number]}} props */
function Container({ container: { name, image, init, health, state, message, restarts, resources } }) {
  const entries = [
    [t("Image"), image && html`<code>${image}</code>`],
    [t("Message"), message],
    [t("Restarts"), restarts],
    [t("Resources"), resources],
  ];
  return html`<div class="container">
    <h3 class="row">
      ${name}${init && html`<span class="badge">init</span>`}${state && html`<${Badge} health=${health}>${state}<//>`}
    </h3>
    <${Definitions} entries=${entries.filter(([, value]) => value)} />
  </div>`;
}
