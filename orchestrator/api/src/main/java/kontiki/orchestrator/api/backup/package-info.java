/** Which volumes backups should copy. */
package kontiki.orchestrator.api.backup;
