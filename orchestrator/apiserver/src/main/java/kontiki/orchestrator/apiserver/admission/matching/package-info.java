/**
 * Code shared by admission webhooks and policies: request matching, and the versioned view of a
 * request that they read and mutate.
 */
package kontiki.orchestrator.apiserver.admission.matching;
