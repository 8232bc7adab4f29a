/**
 * CEL expressions as Kubernetes uses them. Parsing and type checking are done by cel-java.
 * Evaluation is implemented here, directly on JSON trees and with Kubernetes' cost accounting.
 */
package kontiki.orchestrator.api.cel;
