/** Server-side printing (meta.k8s.io/v1 Table): kubectl's columns and cells for each kind. */
package kontiki.orchestrator.api.table;
