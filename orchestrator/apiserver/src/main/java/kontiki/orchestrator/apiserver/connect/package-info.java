/** The log, exec, attach, portforward and proxy subresources of pods, services and nodes. */
package kontiki.orchestrator.apiserver.connect;
