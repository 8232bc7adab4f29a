/** Automatic reloading of configuration files. */
package kontiki.orchestrator.apiserver.reload;
