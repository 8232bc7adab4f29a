/** The CRD lifecycle: accepting names, serving custom resources, and cleaning up after deletion. */
package kontiki.orchestrator.apiserver.definitions;
