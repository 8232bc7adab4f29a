/** YAML parsing and serialization compatible with kubectl. */
package kontiki.orchestrator.api.yaml;
