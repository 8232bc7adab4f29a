import { useQuery } from "../core/api.js";
import { bytes } from "../core/format.js";
import { html } from "../core/html.js";
import { t } from "../core/translate.js";
import { Card, Table, Time } from "./basics.js";

/** @import { VolumeRow } from "../api.js" */

/** Each request goes to every node that has one of the volumes. */
const POLL_SECONDS = 15;

/**
 * How much the PVCs on the nodes' disks hold. Shows nothing if there are none.
 * @param {{namespace: string}} props
 */
export function VolumeUsage({ namespace }) {
  const { data } = useQuery("volume-usage", { namespace }, POLL_SECONDS);
  if (!data?.volumes.length && !data?.warning) return null;
  const title = t("Disk usage");
  const columns = [t("Name"), t("Namespace"), t("Node"), t("Used"), t("Capacity"), t("Free"), t("Measured")];
  return html`<${Card} title=${title}>
    <${Table} label=${title} columns=${columns} rows=${data.volumes.map(cells)} />
    ${data.warning && html`<p class="muted">${data.warning}</p>`}
  <//>`;
}

/** @param {VolumeRow} volume */
function cells({ ref, node, usedBytes, requestedBytes, freeBytes, measured }) {
  const used = bytes(usedBytes);
  return [
    ref.name,
    ref.namespace,
    node,
    usedBytes > requestedBytes ? html`<strong>${t("{used}, over its capacity", { used })}</strong>` : used,
    bytes(requestedBytes),
    bytes(freeBytes),
    html`<${Time} value=${measured} />`,
  ];
}
