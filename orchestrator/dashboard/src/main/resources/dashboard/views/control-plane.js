import { Badge, Card, Definitions, PageHeader, Table, Time } from "../components/basics.js";
import { Failed, loaded, Placeholder } from "../components/states.js";
import { useQuery } from "../core/api.js";
import { bytes, dateAndTime } from "../core/format.js";
import { html } from "../core/html.js";
import { t } from "../core/translate.js";

/** @import { ControlPlane } from "../api.js" */
/** @import { Content } from "../core/html.js" */

const DAY_MILLIS = 86_400_000;

export function ControlPlaneView() {
  const query = useQuery("control-plane", {}, 5);
  return html`<${PageHeader} title=${t("Control plane")} above=${t("Cluster")} /> ${loaded(query, (plane) => {
      /** @type {(name: ControlPlane["unavailable"][number]["section"], title: string, content: Content) => Content} */
      const section = (name, title, content) => {
        const failure = plane.unavailable.find((one) => one.section === name);
        return html`<${Card} title=${title}>${failure ? html`<${Failed} failure=${failure} />` : content}<//>`;
      };
      return html`${section("members", t("Datastore"), members(plane.members))}
        ${section("certificates", t("Certificates"), certificates(plane.certificates))}
        <div class="halves">
          ${section("checks", t("API server"), checks(plane.checks))}${section("backup", t("Backups"), backup(plane.backup))}
        </div>`;
    })}`;
}

/** @param {ControlPlane["members"]} all */
function members(all) {
  const size = (/** @type {number | undefined} */ value) => (value === undefined ? "" : bytes(value));
  const rows = all.map((member) => {
    const faults = [...member.alarms, ...(member.error ? [member.error] : [])];
    return [
      member.name,
      html`<${Badge} health=${faults.length ? "error" : "ok"}>${faults.join(", ") || t("Healthy")}<//>`,
      member.leader
        ? html`<strong>${t("Leader")}</strong>`
        : !member.error && (member.learner ? t("Learner") : t("Follower")),
      member.endpoint,
      member.version,
      size(member.sizeBytes),
      size(member.inUseBytes),
      size(member.quotaBytes),
    ];
  });
  const columns = [t("Member"), t("Status"), t("Role"), t("Address"), t("Version"), t("Size"), t("In use"), t("Quota")];
  return html`<${Table} label=${t("Datastore")} columns=${columns} rows=${rows} />`;
}

/**
 * Shows each set with the certificate that expires first.
 * @param {ControlPlane["certificates"]} all
 */
function certificates(all) {
  if (!all.length) return html`<${Placeholder} title=${t("No host reports its certificates")} />`;
  const sorted = all.toSorted((a, b) => Date.parse(a.expires) - Date.parse(b.expires));
  const sets = [...Map.groupBy(sorted, (one) => one.set)].sort(([a], [b]) => a.localeCompare(b));
  const rows = sets.map(([set, members]) => [
    set,
    members[0] && html`<${Expiry} time=${members[0].expires} />`,
    html`<details>
      <summary>${t("{count} certificates", { count: members.length })}</summary>
      <${Definitions}
        entries=${members.map((one) => [[one.name, one.machine].filter(Boolean).join(" · "), dateAndTime(one.expires)])}
      />
    </details>`,
  ]);
  return html`<${Table}
    label=${t("Certificates")}
    columns=${[t("Set"), t("First expiry"), t("Certificates")]}
    rows=${rows}
  />`;
}

/** @param {{time: string}} props */
function Expiry({ time }) {
  const days = (Date.parse(time) - Date.now()) / DAY_MILLIS;
  return html`<${Badge} health=${days < 7 ? "error" : days < 30 ? "warning" : "ok"}><${Time} value=${time} /><//>`;
}

/** @param {ControlPlane["checks"]} all */
function checks(all) {
  const badges = (/** @type {typeof all} */ some) =>
    html`<div class="row">
      ${some.map(({ name, ok }) => html`<${Badge} health=${ok ? "ok" : "error"}>${name}<//>`)}
    </div>`;
  const passed = all.filter((check) => check.ok);
  return html`${passed.length < all.length && badges(all.filter((check) => !check.ok))}
    <details>
      <summary>${t("{passed} of {total} readiness checks pass", { passed: passed.length, total: all.length })}</summary>
      ${badges(passed)}
    </details>`;
}

/** @param {ControlPlane["backup"]} times */
function backup({ lastSuccess, lastFailure }) {
  const failedLast = lastFailure && (!lastSuccess || Date.parse(lastFailure) > Date.parse(lastSuccess));
  /** @type {[string, Content][]} */
  const entries = [
    [
      t("Last backup"),
      lastSuccess
        ? html`<${Time} value=${lastSuccess} />`
        : html`${t("None yet. Set them up with")} <code>sudo kontiki backup configure</code>`,
    ],
  ];
  if (failedLast)
    entries.push([t("Last failure"), html`<${Badge} health="error"><${Time} value=${lastFailure} /><//>`]);
  return html`<${Definitions} entries=${entries} />`;
}
