/** Custom resource schemas, and the pruning, defaulting and validation based on them. Pure. */
package kontiki.orchestrator.api.custom;
