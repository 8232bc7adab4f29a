/**
 * Server-side printing (meta.k8s.io/v1 Table): the columns and cells that kubectl shows for each
 * kind.
 */
package kontiki.orchestrator.api.table;
