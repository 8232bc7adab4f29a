package kontiki.orchestrator.controllers.certificates;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReview;
import io.fabric8.kubernetes.api.model.authorization.v1.SubjectAccessReviewBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequestSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.certificates.CsrApprovalRule.KnownNode;
import kontiki.orchestrator.controllers.nodelifecycle.NodeHealth;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.pki.ca.CertificateRequest;
import kontiki.pki.ca.PkiException;
import org.jspecify.annotations.Nullable;

/**
 * Approves node CSRs that match an approval rule (see {@link CsrApprovalRule}) if the requester is
 * authorized for that rule. All other CSRs need manual approval. Level-triggered by CSR name.
 */
public final class CsrApprovingController extends Controller {
  /**
   * Unapproved CSRs are retried: the requester may be authorized later, or a conflicting node may
   * go away.
   */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  private static final String CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane";

  private final Resource<CertificateSigningRequest> requests =
      client.resource(CertificateSigningRequest.class);
  private final Resource<SubjectAccessReview> reviews = client.resource(SubjectAccessReview.class);
  private final Store<CertificateSigningRequest> store = cluster.signingRequests.store();
  private final Store<Node> nodes = cluster.nodes.store();

  public CsrApprovingController(ControllerContext context) {
    super("certificatesigningrequest-approving", context);
    addLoop(cluster.signingRequests, this::reconcile);
    enqueueChanges(cluster.signingRequests);
  }

  private @Nullable Duration reconcile(String name) {
    CertificateSigningRequest csr = store.get(name).orElse(null);
    if (csr == null || !CsrState.of(csr).isPending()) {
      return null;
    }
    CertificateSigningRequestSpec spec = csr.getSpec();
    Optional<CsrSigner> signer = CsrSigner.of(spec.getSignerName()).filter(CsrSigner::isForNodes);
    if (signer.isEmpty() || spec.getUsername() == null) {
      return null;
    }
    CertificateRequest request;
    try {
      request =
          CertificateRequest.parse(
              new String(Base64.getDecoder().decode(spec.getRequest()), StandardCharsets.UTF_8));
    } catch (PkiException malformed) {
      return null;
    }
    if (signer.get().validate(request, new HashSet<>(spec.getUsages())).isPresent()) {
      return null;
    }
    List<KnownNode> known = nodes.list().stream().map(CsrApprovingController::toKnownNode).toList();
    Set<CsrApprovalRule> rules =
        CsrApprovalRule.of(signer.get(), request, spec.getUsername(), known);
    Optional<CsrApprovalRule> authorized =
        rules.stream().filter(rule -> isAuthorized(spec, rule)).findFirst();
    authorized.ifPresent(rule -> approve(csr, rule));
    return authorized.isPresent() ? null : RETRY_INTERVAL;
  }

  private static KnownNode toKnownNode(Node node) {
    NodeStatus status = node.getStatus();
    return new KnownNode(
        CsrSigner.NODE_PREFIX + node.getMetadata().getName(),
        // A control plane issues its own certificates. Its name opens the backup of its settings.
        NodeHealth.isReady(node) || LabelSelectors.labels(node).containsKey(CONTROL_PLANE_LABEL),
        status == null
            ? List.of()
            : status.getAddresses().stream().map(NodeAddress::getAddress).toList());
  }

  private boolean isAuthorized(CertificateSigningRequestSpec spec, CsrApprovalRule rule) {
    SubjectAccessReview review =
        new SubjectAccessReviewBuilder()
            .withNewSpec()
            .withUser(spec.getUsername())
            .withUid(spec.getUid())
            .withGroups(spec.getGroups())
            .withExtra(spec.getExtra())
            .withNewResourceAttributes()
            .withGroup("certificates.k8s.io")
            .withResource("certificatesigningrequests")
            .withSubresource(rule.subresource())
            .withVerb("create")
            .endResourceAttributes()
            .endSpec()
            .build();
    SubjectAccessReview response = reviews.create(review);
    return response.getStatus() != null && Boolean.TRUE.equals(response.getStatus().getAllowed());
  }

  private void approve(CertificateSigningRequest csr, CsrApprovalRule rule) {
    String now = Timestamps.format(clock.instant());
    CertificateSigningRequest approved =
        new CertificateSigningRequestBuilder(csr)
            .editOrNewStatus()
            .addNewCondition()
            .withType(CsrState.APPROVED)
            .withStatus("True")
            .withReason("AutoApproved")
            .withMessage(rule.message())
            .withLastUpdateTime(now)
            .withLastTransitionTime(now)
            .endCondition()
            .endStatus()
            .build();
    requests.subresource("PUT", csr.getMetadata().getName(), "approval", approved);
  }
}
