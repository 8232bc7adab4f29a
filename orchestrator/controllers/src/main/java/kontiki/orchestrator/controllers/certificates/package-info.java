/**
 * Auto-approves kubelet CSRs, signs approved CSRs for the built-in signers, and deletes old CSRs
 * (https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/).
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers.certificates;
