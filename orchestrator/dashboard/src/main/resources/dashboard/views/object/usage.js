import { useState } from "preact/hooks";
import { Card } from "../../components/basics.js";
import { loaded, Notice, Placeholder } from "../../components/states.js";
import { useQuery } from "../../core/api.js";
import { bytes, clockTime, cores } from "../../core/format.js";
import { html } from "../../core/html.js";
import { t } from "../../core/translate.js";

const HOUR_MILLIS = 3_600_000;

/** @param {import("../object.js").TabProps} props */
export function UsageTab({ target }) {
  return loaded(useQuery("usage", target, 10), ({ points, cpuLimit, memoryLimit, failedNodes }) => {
    if (!points.length) return html`<div class="card"><${Placeholder} title=${t("No measurements yet")} /></div>`;
    const series = (/** @type {"cpu" | "memory"} */ name) =>
      points.map((point) => ({ time: Date.parse(point.time), value: point[name] }));
    return html`${!!failedNodes?.length && html`<${Notice} icon="warning">${t("Nodes that did not respond are missing from the sum: {nodes}", { nodes: failedNodes.join(", ") })}<//>`}
      <div class="halves">
        <${Graph} title="CPU" points=${series("cpu")} limit=${cpuLimit} unit=${0.001} format=${cores} />
        <${Graph}
          title=${t("Memory")}
          points=${series("memory")}
          limit=${memoryLimit}
          unit=${1 << 20}
          format=${bytes}
        />
      </div>`;
  });
}

/**
 * Draws the last hour on a grid of 100 by 100. The top is a power of two times `unit`. A limit far above the values is named but not drawn.
 * @param {{title: string, points: {time: number, value: number}[], limit?: number, unit: number, format: (value: number) => string}} props
 */
function Graph({ title, points, limit, unit, format }) {
  const [pointer, setPointer] = useState(100);
  const end = points.at(-1)?.time ?? 0;
  const peak = Math.max(...points.map((point) => point.value));
  const drawnLimit = limit !== undefined && limit < 20 * peak ? limit : 0;
  const top = unit * 2 ** Math.ceil(Math.log2(Math.max(peak, drawnLimit, unit) / unit));
  const placed = points.map((point) => ({
    ...point,
    x: Math.max(0, 100 - (100 * (end - point.time)) / HOUR_MILLIS),
    y: 100 - (100 * point.value) / top,
  }));
  const selected = placed.reduce((best, point) =>
    Math.abs(point.x - pointer) < Math.abs(best.x - pointer) ? point : best,
  );
  const line = placed.map(({ x, y }) => `${x},${y}`).join(" ");
  const summary =
    t("Peak {value}", { value: format(peak) }) +
    (limit === undefined ? "" : ` · ${t("Limit {value}", { value: format(limit) })}`);
  const onPointerMove = (/** @type {PointerEvent & {currentTarget: SVGElement}} */ event) =>
    setPointer((100 * event.offsetX) / event.currentTarget.clientWidth);

  return html`<${Card} title=${title} tools=${html`<span class="muted">${summary}</span>`}>
    <p><b class="large">${format(selected.value)}</b> <span class="muted">${clockTime(selected.time)}</span></p>
    <div class="graph">
      <div class="values muted">${[top, top / 2, 0].map((value) => html`<span>${format(value)}</span>`)}</div>
      <svg
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        role="img"
        aria-label="${title}: ${summary}"
        onPointerMove=${onPointerMove}
        onPointerLeave=${() => setPointer(100)}
      >
        <path class="grid" d="M0 0h100M0 50h100M0 100h100" />
        <polygon points="${placed[0]?.x},100 ${line} 100,100" />
        <polyline points=${line} />
        ${drawnLimit > 0 && html`<path class="limit" d="M0 ${100 - (100 * drawnLimit) / top}h100" />`}
        <path class="point" d="M${selected.x} ${selected.y}h0" />
      </svg>
      <div class="times muted">
        ${[1, 0.5, 0].map((hours) => html`<span>${clockTime(end - hours * HOUR_MILLIS).slice(0, 5)}</span>`)}
      </div>
    </div>
  <//>`;
}
