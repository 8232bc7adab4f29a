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
import kontiki.node.setup.spec.NodeJoinResourceWriter;
import kontiki.node.setup.spec.SecretEncryptionKeys;
import kontiki.node.setup.supervisor.LocalCertificateRenewer;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.controllers.bootstrap.BootstrapToken;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.SecretCipher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stores every Secret in which a cluster keeps a key. Then it collects what each built-in identity
 * and a reader of all Secrets can read, with the earlier values, and searches that for keys.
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
    try (TestApiServer server = TestApiServer.start(directory, pki, storage);
        TestClient admin = new TestClient(server);
        ApiClient api =
            ApiClient.connect(
                KubeConfig.load(server.kubeconfig(CertificateSet.API_SERVER, "admin")))) {
      long start = storage.currentRevision();
      storePodCertificateCa(server, new HttpClusterApi(api));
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
    }
  }

  private void assertHasNoKeys(PkiDirectory pki, Set<String> texts, Set<JsonObject> secrets)
      throws IOException {
    for (JsonObject secret : secrets) {
      secret
          .objectOrEmpty("data")
          .forEach((_, value) ->
              texts.add(
                  new String(
                      Base64.getDecoder().decode((String) value), StandardCharsets.ISO_8859_1)));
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

    List<SecretCipher> ciphers =
        texts.stream()
            .flatMap(text -> CIPHER_KEY.matcher(text).results())
            .map(MatchResult::group)
            .distinct()
            .map(SecretCipher::new)
            .toList();
    for (JsonObject secret : secrets) {
      secret
          .objectOrEmpty("data")
          .forEach((name, value) ->
              assertThat(ciphers)
                  .as("keys that decrypt " + name)
                  .noneMatch(cipher -> cipher.decrypt(name, (String) value).isPresent()));
    }
  }

  private void storePodCertificateCa(TestApiServer server, ClusterApi api) throws IOException {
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
                  () -> api.find(SYSTEM_SECRETS, "kontiki-workload-ca").isPresent()))
          .isTrue();
    }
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
