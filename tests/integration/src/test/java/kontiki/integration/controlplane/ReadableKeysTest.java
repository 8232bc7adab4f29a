package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.time.Poller;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.controlplane.EncryptionKeySync;
import kontiki.node.setup.cli.token.TokenCommand;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.BackupSettingsSecret;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.NodeTask;
import kontiki.node.setup.maintenance.backup.NodeTaskChannel;
import kontiki.node.setup.maintenance.carotation.CaSyncLoop;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.AuthnAuditLimitSettings;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.authentication.AnonymousAccess;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.reload.ReloadableConfig;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.orchestrator.controllers.bootstrap.ClusterInfo;
import kontiki.orchestrator.controllers.bootstrap.DetachedSignature;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SecretCipher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stores every Secret in which a cluster keeps a key. Then it collects what each built-in identity
 * and a reader of all Secrets can read, with the earlier values, and searches that for keys. It
 * also signs in with every token that it finds, because a bootstrap token leads to a node's
 * certificate, and a node gets the backup storage credentials.
 */
class ReadableKeysTest {
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
  private static final String SECRETS = "/api/v1/secrets";
  private static final String SYSTEM_SECRETS = ClusterApi.in("kube-system", "secrets");
  private static final String PASSPHRASE = "the backup passphrase";
  private static final String NODE_PASSWORD = "the password of a node's repository";
  private static final String S3_KEY = "the secret key for S3";
  private static final String BAIT = "a password in an ordinary Secret";
  private static final Pattern CIPHER_KEY = Pattern.compile("[0-9a-f]{64}");
  private static final String BAIT_ACCOUNT = "system:serviceaccount:kube-system:bait";
  private static final Pattern TOKEN_SECRET = Pattern.compile("\\b[a-z0-9]{16}\\b");
  private static final Pattern ENCODED_TOKEN_SECRET = Pattern.compile("\\b[A-Za-z0-9+/]{22}==");
  private static final Pattern JWT = Pattern.compile("eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]+");

  /** Created by 'token create', by client-side apply and by server-side apply. */
  private static final List<BootstrapToken> TOKENS =
      Stream.of("aaaaaa.secretofcommand1", "bbbbbb.secretofkubectl2", "cccccc.secretofanapply3")
          .map(BootstrapToken::parse)
          .toList();

  private static final Destination DESTINATION =
      new Destination(
          "s3:https://127.0.0.1/backups",
          Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", S3_KEY),
          "");

  private final String certificateKey = ControlPlaneCertBundle.newKey();

  @TempDir Path directory;

  @Test
  void nothingThatTheApiReturnsOpensACaKeyOrABackup() throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    MemoryStorage storage = new MemoryStorage();
    try (TestApiServer server =
            TestApiServer.start(directory, pki, storage, withBootstrapTokens());
        TestClient admin = new TestClient(server);
        ApiClient api =
            ApiClient.connect(
                KubeConfig.load(server.kubeconfig(CertificateSet.API_SERVER, "admin")))) {
      long start = storage.currentRevision();
      storeTokens(server, admin, api);
      runControllers(server, new HttpClusterApi(api));
      storeHostSecrets(pki, admin, api);
      String bait = "{'metadata':{'name':'bait'},'stringData':{'password':'%s'}}".formatted(BAIT);
      admin.post(SYSTEM_SECRETS, bait).ok();
      admin
          .post(
              RBAC + "clusterroles",
              "{'metadata':{'name':'reader'},'rules':[{'apiGroups':[''],'resources':['secrets'],'verbs':['get','list','watch','history']}]}")
          .ok();
      admin
          .post(
              RBAC + "clusterrolebindings",
              "{'metadata':{'name':'reader'},'roleRef':{'kind':'ClusterRole','name':'reader'},'subjects':[{'kind':'User','name':'reader'}]}")
          .ok();
      admin.awaitCaches();

      List<String> paths = paths(admin, start);
      Set<String> texts = new TreeSet<>();
      Set<JsonObject> secrets = new HashSet<>();
      for (TestClient identity : identities(admin)) {
        for (String path : paths) {
          TestClient.Response response = identity.get(path);
          assertThat(response.code()).as(path).isIn(200, 403, 404, 410);
          texts.add(response.body().toString());
          if (path.contains("/secrets")) {
            secrets.addAll(response.body().objects("items"));
          }
        }
      }
      assertThat(secrets)
          .map(secret -> secret.stringOrEmpty("metadata", "name").replaceFirst("task-.*", "task"))
          .contains(
              "kontiki-authorities",
              "kontiki-backup-settings",
              "kontiki-backup-task",
              "kontiki-encryption",
              "kontiki-workload-ca",
              "kubeadm-certs");
      assertHasNoKeys(pki, texts, secrets);
      assertThat(users(server, tokensIn(texts)))
          .as("users whose token can be read")
          .containsExactly(BAIT_ACCOUNT);
      assertThat(users(server, TOKENS.stream().map(BootstrapToken::text).toList()))
          .hasSameSizeAs(TOKENS);
    }
  }

  private static AuthnAuditLimitSettings withBootstrapTokens() {
    return TestApiServer.access(
        600,
        new AuthenticationSettings(
            AnonymousAccess.ENABLED, null, true, null, ReloadableConfig.fixed(List.of()), null),
        null);
  }

  private static Stream<String> matches(Pattern pattern, Collection<String> texts) {
    return texts.stream()
        .flatMap(text -> pattern.matcher(text).results())
        .map(MatchResult::group)
        .distinct();
  }

  /** Returns everything that has the form of a token. The IDs of bootstrap tokens are public. */
  private static List<String> tokensIn(Set<String> texts) {
    List<String> all = new ArrayList<>(texts);
    matches(ENCODED_TOKEN_SECRET, texts).map(ReadableKeysTest::decode).forEach(all::add);
    return Stream.concat(
            matches(JWT, all),
            matches(TOKEN_SECRET, all)
                .flatMap(secret -> TOKENS.stream().map(token -> token.id() + "." + secret)))
        .toList();
  }

  private static String decode(String base64) {
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.ISO_8859_1);
  }

  /** Returns the users as which the API server accepts the tokens. */
  private static Set<String> users(TestApiServer server, List<String> tokens) throws Exception {
    Set<String> users = new TreeSet<>();
    try (TestClient client = TestClient.withToken(server, "")) {
      for (String token : tokens) {
        TestClient.Response review =
            client
                .withHeader("authorization", "Bearer " + token)
                .post("/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}");
        if (review.code() != 401) {
          users.add(review.ok().stringOrEmpty("status", "userInfo", "username"));
        }
      }
    }
    return users;
  }

  /** Stores the bootstrap tokens, and a service account token that the search must find. */
  private static void storeTokens(TestApiServer server, TestClient admin, ApiClient api)
      throws Exception {
    var network =
        new NetworkSpec(
            "n1",
            "127.0.0.1",
            "127.0.0.1:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local");
    new NodeJoinResourceWriter(api).write(network, ExternalTrafficSettings.NONE, server.pki());
    List<BootstrapToken> tokens =
        TOKENS.stream()
            .map(token ->
                TokenCommand.newToken(
                    token.text(),
                    "",
                    List.of(BootstrapToken.AUTHENTICATION, BootstrapToken.SIGNING),
                    List.of(NodeJoinResourceWriter.BOOTSTRAP_GROUP),
                    Duration.ZERO))
            .toList();
    TokenCommand.create(api, tokens.get(0));
    Secret applied = tokens.get(1).toSecret();
    applied
        .getMetadata()
        .setAnnotations(
            Map.of("kubectl.kubernetes.io/last-applied-configuration", Json.text(applied)));
    api.resource(Secret.class).inNamespace("kube-system").create(applied);
    Secret third = tokens.get(2).toSecret();
    admin
        .patch(
            SYSTEM_SECRETS + "/" + third.getMetadata().getName() + "?fieldManager=test",
            "apply-patch",
            Json.text(third))
        .ok();

    admin
        .post(ClusterApi.in("kube-system", "serviceaccounts"), "{'metadata':{'name':'bait'}}")
        .ok();
    admin
        .post(
            SYSTEM_SECRETS,
            "{'metadata':{'name':'bait-token','annotations':{'kubernetes.io/service-account.name':'bait'}},'type':'kubernetes.io/service-account-token'}")
        .ok();
  }

  private void assertHasNoKeys(PkiDirectory pki, Set<String> texts, Set<JsonObject> secrets)
      throws IOException {
    for (JsonObject secret : secrets) {
      secret.objectOrEmpty("data").forEach((_, value) -> texts.add(decode((String) value)));
    }
    assertThat(texts).contains(BAIT);
    List<String> forbidden =
        new ArrayList<>(List.of("PRIVATE KEY", PASSPHRASE, NODE_PASSWORD, S3_KEY, certificateKey));
    forbidden.add(Files.readAllLines(pki.serviceAccountKey()).get(2));
    for (CertificateSet set : CertificateSet.values()) {
      forbidden.add(Files.readAllLines(pki.caKey(set)).get(2));
    }
    assertThat(forbidden)
        .as("what can be read")
        .filteredOn(one -> texts.stream().anyMatch(text -> text.contains(one)))
        .isEmpty();

    List<SecretCipher> ciphers = matches(CIPHER_KEY, texts).map(SecretCipher::new).toList();
    for (JsonObject secret : secrets) {
      secret
          .objectOrEmpty("data")
          .forEach((name, value) ->
              assertThat(ciphers)
                  .as("keys that decrypt " + name)
                  .noneMatch(cipher -> cipher.decrypt(name, (String) value).isPresent()));
    }
  }

  /** They store the pod certificate CA and a service account token, and sign cluster-info. */
  private void runControllers(TestApiServer server, ClusterApi api) throws IOException {
    List<String> arguments =
        List.of(
            "controllers",
            "--leader-elect=false",
            "--kubeconfig=" + server.kubeconfig(CertificateSet.API_SERVER, "controllers"),
            "--root-ca-file=" + server.pki().caCertificate(CertificateSet.API_SERVER),
            "--service-account-private-key-file=" + server.pki().serviceAccountKey());
    try (ComponentProcess _ = ComponentProcess.start(directory, "info", arguments)) {
      assertThat(
              Poller.until(
                  Duration.ofMinutes(3),
                  () ->
                      api.find(SYSTEM_SECRETS, "kontiki-workload-ca").isPresent()
                          && api.find(SYSTEM_SECRETS, "bait-token").orElseThrow().has("data")
                          && TOKENS.stream().allMatch(token -> hasSigned(api, token))))
          .isTrue();
    }
  }

  private static boolean hasSigned(ClusterApi api, BootstrapToken token) {
    JsonObject info =
        api.find(ClusterApi.in(ClusterInfo.NAMESPACE, "configmaps"), ClusterInfo.NAME)
            .orElseThrow();
    return DetachedSignature.verify(
        info.stringOrEmpty("data", ClusterInfo.SIGNATURE_PREFIX + token.id()),
        info.stringOrEmpty("data", ClusterInfo.KUBECONFIG),
        token);
  }

  /** Does what a control plane's supervisor and commands do. */
  private void storeHostSecrets(PkiDirectory pki, TestClient admin, ApiClient api)
      throws Exception {
    ClusterSpec spec = BackupTest.machine(directory, 1);
    Files.createSymbolicLink(spec.layout().pki(), pki.root());
    for (String node : List.of("n1", "worker")) {
      admin
          .post(
              ClusterApi.NODES,
              "{'metadata':{'name':'%s'},'status':{'conditions':[{'type':'Ready','status':'True'}]}}"
                  .formatted(node))
          .ok();
    }
    InstantSource clock = InstantSource.system();
    new CaSyncLoop(spec, pki, new LocalCertificateRenewer(spec.layout(), pki, clock), clock)
        .syncOnce(api);
    new EncryptionKeySync(api, pki).publish(SecretEncryptionKeys.NONE);

    var token =
        new BootstrapToken(
            "abcdef", "0123456789abcdef", "", List.of(), List.of(), Optional.empty());
    Secret owner = api.resource(Secret.class).inNamespace("kube-system").create(token.toSecret());
    new NodeJoinResourceWriter(api)
        .uploadCertificates(
            ControlPlaneCertBundle.encrypt(ControlPlaneCertBundle.read(pki), certificateKey),
            owner);

    BackupSettings defaults = BackupSettings.DEFAULT;
    new BackupSettingsSecret(new LocalHost(), spec.layout(), new HttpClusterApi(api))
        .write(
            new BackupSettings(
                DESTINATION,
                PASSPHRASE,
                defaults.backups(),
                1,
                false,
                defaults.snapshots(),
                1,
                defaults.namespaceLimits()));
    // The node has no address, so its task is stored and then deleted.
    NodeTask task = new NodeTask(DESTINATION, "worker", NODE_PASSWORD, null, null);
    assertThatThrownBy(() -> new NodeTaskChannel(spec, api).run("worker", task, _ -> {}))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("address");
  }

  /** Returns every collection that has objects, and every version of every Secret. */
  private static List<String> paths(TestClient admin, long start) throws Exception {
    List<String> paths = new ArrayList<>(List.of(SYSTEM_SECRETS));
    for (var type : ResourceCatalog.builtin().types()) {
      if (type.allows("create")
          && type.allows("list")
          && !admin.get(type.path("")).body().objects("items").isEmpty()) {
        paths.add(type.path(""));
      }
    }
    try (Stream<JsonObject> watch =
        admin.openWatch(SECRETS + "?watch=true&resourceVersion=" + start)) {
      watch
          .map(event -> event.objectOrEmpty("object", "metadata"))
          .takeWhile(metadata -> !"bait".equals(metadata.get("name")))
          .forEach(metadata ->
              paths.add(
                  "%s?fieldSelector=metadata.name%%3D%s&resourceVersionMatch=Exact&resourceVersion=%s"
                      .formatted(
                          SYSTEM_SECRETS, metadata.get("name"), metadata.get("resourceVersion"))));
    }
    paths.add(SYSTEM_SECRETS + "/kubeadm-certs");
    return paths;
  }

  /** Returns the subjects of all bindings, and a node. */
  private static List<TestClient> identities(TestClient admin) throws Exception {
    List<JsonObject> bindings =
        new ArrayList<>(admin.get(RBAC + "clusterrolebindings").ok().objects("items"));
    bindings.addAll(admin.get(RBAC + "rolebindings").ok().objects("items"));
    Stream<TestClient> subjects =
        bindings.stream()
            .flatMap(binding -> binding.objects("subjects").stream())
            .distinct()
            .map(subject -> {
              String name = subject.string("name", "");
              return switch (subject.string("kind", "")) {
                case "Group" -> admin.as("member", List.of(name));
                case "User" -> admin.as(name);
                default ->
                    admin.as("system:serviceaccount:" + subject.get("namespace") + ":" + name);
              };
            });
    return Stream.concat(
            subjects, Stream.of(admin.as("system:node:worker", List.of("system:nodes"))))
        .toList();
  }
}
