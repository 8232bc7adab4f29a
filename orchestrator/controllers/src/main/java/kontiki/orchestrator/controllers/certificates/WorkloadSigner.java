package kontiki.orchestrator.controllers.certificates;

import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequest;
import io.fabric8.kubernetes.api.model.certificates.v1.PodCertificateRequestStatusBuilder;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.objects.PodCertificates;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PodKeyRequest;
import kontiki.pki.ca.SecretCipher;
import kontiki.pki.ca.WorkloadCa;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The built-in signer of pod certificates. One loop keeps its CAs encrypted in a Secret, renews
 * them and publishes them. The other signs requests, only with a CA that is already published.
 */
public final class WorkloadSigner extends Controller {
  public static final String SECRET = "kontiki-workload-ca";

  private static final Logger LOG = LoggerFactory.getLogger(WorkloadSigner.class);
  private static final String NAMESPACE = "kube-system";
  private static final String SECRET_KEY = Store.key(NAMESPACE, SECRET);
  private static final Duration RENEWAL_CHECK_INTERVAL = Duration.ofHours(1);

  private final String clusterDomain;
  private final SecretCipher cipher;
  private final Informer<Secret> secrets;
  private final WorkQueue<String> caQueue = new WorkQueue<>(clock);

  public WorkloadSigner(ControllerContext context, String clusterDomain, SecretCipher cipher) {
    super("workload-signer", context);
    this.clusterDomain = clusterDomain;
    this.cipher = cipher;
    this.secrets =
        cluster
            .informers()
            .add(
                Secret.class,
                ListOptions.fields("metadata.namespace=" + NAMESPACE + ",metadata.name=" + SECRET));
    addLoop(cluster.podCertificateRequests, this::sign);
    enqueueChanges(cluster.podCertificateRequests, WorkloadSigner::isPending);
    addLoop(context.loop("workload-ca", secrets, caQueue, _ -> maintainCas()));
    secrets.handler(ResourceHandler.each(_ -> caQueue.add(SECRET_KEY)));
    checkCasOnChange(cluster.namespaces, NAMESPACE);
    checkCasOnChange(cluster.trustBundles, PodCertificates.WORKLOAD_BUNDLE);
  }

  private <T extends HasMetadata> void checkCasOnChange(Informer<T> informer, String name) {
    informer.handler(
        ResourceHandler.each((T object) -> {
          if (object.getMetadata().getName().equals(name)) {
            caQueue.add(SECRET_KEY);
          }
        }));
  }

  private static boolean isPending(PodCertificateRequest request) {
    return PodCertificates.WORKLOAD_SIGNER.equals(request.getSpec().getSignerName())
        && PodCertificates.result(request).isEmpty();
  }

  private Duration maintainCas() {
    if (!cluster.trustBundles.hasSynced()) {
      return TrustBundles.SYNC_CHECK_INTERVAL;
    }
    Instant now = clock.instant();
    Optional<Secret> secret = secrets.store().get(SECRET_KEY);
    List<WorkloadCa> stored = cas(secret);
    List<WorkloadCa> wanted = new ArrayList<>(WorkloadSigningPolicy.valid(stored, now));
    if (WorkloadSigningPolicy.needsNewCa(stored, now)) {
      wanted.add(WorkloadCa.generate(now));
    }
    if (Set.copyOf(wanted).equals(Set.copyOf(stored)) && isEncrypted(secret)) {
      String pem =
          wanted.stream().map(ca -> Pem.encode(ca.certificate())).collect(Collectors.joining());
      TrustBundles.publish(
          client,
          cluster.trustBundles.store(),
          PodCertificates.WORKLOAD_BUNDLE,
          PodCertificates.WORKLOAD_SIGNER,
          pem);
    } else {
      // The Secret's event publishes them, so a CA that was not stored is never trusted.
      store(secret, wanted);
    }
    return RENEWAL_CHECK_INTERVAL;
  }

  private void store(Optional<Secret> old, List<WorkloadCa> cas) {
    Map<String, String> data = new TreeMap<>();
    for (WorkloadCa ca : cas) {
      String name = ca.certificate().getSerialNumber().toString(16) + ".pem";
      data.put(name, cipher.encrypt(name, ca.pem().getBytes(StandardCharsets.US_ASCII)));
    }
    Resource<Secret> api = client.resource(Secret.class).inNamespace(NAMESPACE);
    if (old.isPresent()) {
      api.update(old.get().edit().withData(data).build());
    } else {
      ApiCalls.createIfAbsent(
          api,
          new SecretBuilder()
              .withNewMetadata()
              .withNamespace(NAMESPACE)
              .withName(SECRET)
              .endMetadata()
              .withData(data)
              .build());
    }
    LOG.info("event=workload-cas-changed cas={}", data.keySet());
  }

  /** Release 1.1.0 stored the CAs in clear. */
  private boolean isEncrypted(Optional<Secret> secret) {
    return secret.stream()
        .flatMap(found -> found.getData().entrySet().stream())
        .allMatch(entry -> cipher.decrypt(entry.getKey(), entry.getValue()).isPresent());
  }

  /** Throws if an entry is damaged, so that it is reported and not overwritten. */
  private List<WorkloadCa> cas(Optional<Secret> secret) {
    return secret.stream()
        .flatMap(found -> found.getData().entrySet().stream())
        .map(entry ->
            cipher
                .decrypt(entry.getKey(), entry.getValue())
                .orElseGet(() -> Base64.getDecoder().decode(entry.getValue())))
        .map(pem ->
            WorkloadCa.parse(
                new String(pem, StandardCharsets.US_ASCII),
                "Secret "
                    + SECRET_KEY
                    + " (restore it and the service account key that encrypted it, or delete it to"
                    + " replace the CA)"))
        .toList();
  }

  private @Nullable Duration sign(String key) {
    PodCertificateRequest request =
        cluster
            .podCertificateRequests
            .store()
            .get(key)
            .filter(WorkloadSigner::isPending)
            .orElse(null);
    if (request == null) {
      return null;
    }
    Instant now = clock.instant();
    var status = new PodCertificateRequestStatusBuilder();
    var condition =
        new ConditionBuilder().withStatus("True").withLastTransitionTime(Timestamps.format(now));
    switch (WorkloadSigningPolicy.decide(request, clusterDomain, now)) {
      case WorkloadSigningPolicy.Deny(String message) ->
          condition
              .withType("Denied")
              .withReason("InvalidUnverifiedUserAnnotations")
              .withMessage(message);
      case WorkloadSigningPolicy.Issue issue -> {
        WorkloadCa ca = publishedCa(now).orElse(null);
        if (ca == null) {
          // The clock may have been set past the validity of the CAs.
          caQueue.add(SECRET_KEY);
          return TrustBundles.SYNC_CHECK_INTERVAL;
        }
        PublicKey subjectKey = PodKeyRequest.verify(request.getSpec().getStubPKCS10Request());
        condition.withType("Issued").withReason("Issued").withMessage(issue.identity().spiffeId());
        status
            .withCertificateChain(
                ca.issue(issue.identity(), subjectKey, issue.notBefore(), issue.notAfter()))
            .withNotBefore(Timestamps.format(issue.notBefore()))
            .withBeginRefreshAt(Timestamps.format(issue.refreshAt()))
            .withNotAfter(Timestamps.format(issue.notAfter()));
      }
    }
    PodCertificateRequest decided =
        request.edit().withStatus(status.withConditions(condition.build()).build()).build();
    ApiCalls.ignoring(
        ApiException::isNotFound,
        () ->
            client
                .resource(PodCertificateRequest.class)
                .inNamespace(Store.namespaceOf(key))
                .updateStatus(decided));
    return null;
  }

  private Optional<WorkloadCa> publishedCa(Instant now) {
    String published =
        cluster
            .trustBundles
            .store()
            .get(PodCertificates.WORKLOAD_BUNDLE)
            .map(bundle -> bundle.getSpec().getTrustBundle())
            .orElse("");
    return WorkloadSigningPolicy.signingCa(cas(secrets.store().get(SECRET_KEY)), now)
        .filter(ca -> published.contains(Pem.encode(ca.certificate())));
  }
}
