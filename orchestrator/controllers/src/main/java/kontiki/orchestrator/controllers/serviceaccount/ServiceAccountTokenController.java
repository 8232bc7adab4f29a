package kontiki.orchestrator.controllers.serviceaccount;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Populates Secrets of type {@code kubernetes.io/service-account-token} with a token, the namespace
 * and the root CA bundle, and deletes them with their ServiceAccount. Level-triggered by Secret
 * key.
 */
public final class ServiceAccountTokenController extends Controller {
  private static final String TYPE = "kubernetes.io/service-account-token";
  private static final String ACCOUNT = "kubernetes.io/service-account.name";
  private static final String ACCOUNT_UID = "kubernetes.io/service-account.uid";

  private record DeletedToken(String namespace, String secret, String account, String accountUid) {}

  private final Resource<Secret> secrets = client.resource(Secret.class);
  private final Resource<ServiceAccount> accounts = client.resource(ServiceAccount.class);
  private final Store<Secret> secretStore = cluster.tokenSecrets.store();
  private final Store<ServiceAccount> accountStore = cluster.serviceAccounts.store();
  private final LegacyTokenSigner signer;
  private final RootCaBundle rootCa;

  /** Creates a controller that writes this CA bundle, including later updates to it. */
  public ServiceAccountTokenController(
      ControllerContext context, LegacyTokenSigner signer, RootCaBundle rootCa) {
    super("serviceaccount-token", context);
    this.signer = signer;
    this.rootCa = rootCa;
    addLoop(cluster.tokenSecrets, this::reconcile);
    enqueueChanges(cluster.tokenSecrets);
    cluster.serviceAccounts.handler(ResourceHandler.each(this::accountChanged));
    WorkQueue<DeletedToken> deletions = new WorkQueue<>(clock);
    addLoop(new WorkLoop<>("serviceaccount-token-references", deletions, this::removeReference));
    cluster.tokenSecrets.handler(
        ResourceHandler.onDelete(secret ->
            deletions.add(
                new DeletedToken(
                    secret.getMetadata().getNamespace(),
                    secret.getMetadata().getName(),
                    annotation(secret, ACCOUNT),
                    annotation(secret, ACCOUNT_UID)))));
    rootCa.onChange(() -> secretStore.list().forEach(this::enqueue));
  }

  private void accountChanged(ServiceAccount account) {
    for (Secret secret : secretStore.inNamespace(account.getMetadata().getNamespace())) {
      if (account.getMetadata().getName().equals(annotation(secret, ACCOUNT))) {
        enqueue(secret);
      }
    }
  }

  private static String annotation(Secret secret, String key) {
    return annotations(secret).getOrDefault(key, "");
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Secret> found = secretStore.get(key);
    if (found.isEmpty() || !TYPE.equals(found.get().getType())) {
      return null;
    }
    Secret secret = found.get();
    String name = annotation(secret, ACCOUNT);
    if (name.isEmpty()) {
      return null;
    }
    String namespace = secret.getMetadata().getNamespace();
    String uid = annotation(secret, ACCOUNT_UID);
    Predicate<ServiceAccount> isNamed = a -> uid.isEmpty() || uid.equals(a.getMetadata().getUid());
    // The cache may be stale, so check with the API server before deleting a token.
    Optional<ServiceAccount> account =
        accountStore
            .get(namespace, name)
            .filter(isNamed)
            .or(() -> accounts.inNamespace(namespace).find(name).filter(isNamed));
    if (account.isEmpty()) {
      ApiCalls.delete(secrets, secret);
      return null;
    }
    populate(secret, account.orElseThrow());
    return null;
  }

  private @Nullable Duration removeReference(DeletedToken token) {
    Predicate<ObjectReference> isToken = reference -> token.secret.equals(reference.getName());
    accountStore
        .get(token.namespace, token.account)
        .filter(account ->
            token.accountUid.isEmpty() || token.accountUid.equals(account.getMetadata().getUid()))
        .filter(account -> account.getSecrets().stream().anyMatch(isToken))
        .filter(_ -> secretStore.get(token.namespace, token.secret).isEmpty())
        .ifPresent(account ->
            accounts.update(
                new ServiceAccountBuilder(account)
                    .withSecrets(account.getSecrets().stream().filter(isToken.negate()).toList())
                    .build()));
    return null;
  }

  private void populate(Secret secret, ServiceAccount account) {
    String namespace = secret.getMetadata().getNamespace();
    Map<String, String> data =
        new LinkedHashMap<>(secret.getData() == null ? Map.of() : secret.getData());
    data.put("ca.crt", encode(rootCa.pem()));
    data.merge("namespace", encode(namespace), (old, own) -> old.isEmpty() ? own : old);
    if (data.getOrDefault("token", "").isEmpty()) {
      ObjectMeta meta = account.getMetadata();
      String token =
          signer.sign(namespace, meta.getName(), meta.getUid(), secret.getMetadata().getName());
      data.put("token", encode(token));
    }
    boolean done =
        data.equals(secret.getData())
            && Objects.equals(annotation(secret, ACCOUNT_UID), account.getMetadata().getUid());
    if (!done) {
      secrets.update(
          new SecretBuilder(secret)
              .editMetadata()
              .addToAnnotations(ACCOUNT_UID, account.getMetadata().getUid())
              .endMetadata()
              .withData(data)
              .build());
    }
  }

  private static String encode(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
