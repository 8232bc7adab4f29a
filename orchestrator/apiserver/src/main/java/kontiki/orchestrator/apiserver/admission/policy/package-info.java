/** CEL admission policies: ValidatingAdmissionPolicy and MutatingAdmissionPolicy. */
package kontiki.orchestrator.apiserver.admission.policy;
