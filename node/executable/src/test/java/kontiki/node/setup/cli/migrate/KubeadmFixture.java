package kontiki.node.setup.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import kontiki.kvstore.api.bolt.BoltWriter;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.wire.KubernetesProtobuf;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.pki.ca.PkiDirectory;

/** The files and the etcd snapshot of a small, stopped kubeadm cluster. */
final class KubeadmFixture {
  static final String SECRET_KEY = "/registry/secrets/default/password";
  static final String SECRET =
      "{apiVersion: v1, kind: Secret, metadata: {namespace: default, name: password, uid: u1},"
          + " type: Opaque, data: {password: czNjcmV0}}";
  static final long LEASE = 7;
  private static final byte[] AES_KEY = "0123456789abcdef".getBytes(UTF_8);

  final Path root;
  private final PkiDirectory pki;
  private final List<KeyValue> history = new ArrayList<>();

  KubeadmFixture(Path root, PkiDirectory pki) throws Exception {
    this.root = root;
    this.pki = pki;
    Files.createDirectories(root.resolve(StaticPodManifest.STOPPED));
    writeApiServer();
    writeManifest("kube-controller-manager", List.of("--cluster-cidr=10.244.0.0/16"));
    writeManifest("kube-scheduler", List.of("--kubeconfig=/etc/kubernetes/scheduler.conf"));
    writeEncryption("secrets");
    put(
        "/registry/namespaces/default",
        protobuf("{apiVersion: v1, kind: Namespace, metadata: {name: default}}"));
    put(
        "/registry/minions/cp",
        protobuf(
            "{apiVersion: v1, kind: Node, metadata: {name: cp}, status: {addresses: [{type:"
                + " InternalIP, address: 127.0.0.1}]}}"));
    put(SECRET_KEY, encrypt(SECRET_KEY, protobuf(SECRET)));
    put("/registry/ranges/servicenodeports", new byte[1]);
  }

  static JsonObject yaml(String text) {
    return Yaml.parseObject(text.getBytes(UTF_8), JsonLimits.REQUEST, _ -> {});
  }

  static byte[] protobuf(String text) {
    return KubernetesProtobuf.encode(yaml(text));
  }

  /** Encrypts as kube-apiserver's aesgcm provider does, with a nonce of zeros. */
  static byte[] encrypt(String key, byte[] value) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        new SecretKeySpec(AES_KEY, "AES"),
        new GCMParameterSpec(128, new byte[12]));
    cipher.updateAAD(key.getBytes(UTF_8));
    return Bytes.concat(
        "k8s:enc:aesgcm:v1:old:".getBytes(UTF_8), new byte[12], cipher.doFinal(value));
  }

  Path writeEncryption(String resources) throws IOException {
    return Files.writeString(
        root.resolve("encryption.yaml"),
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources: [{resources: [%s], providers: [{aesgcm: {keys: [{name: old, secret: %s}]}}]}]
        """
            .formatted(resources, Base64.getEncoder().encodeToString(AES_KEY)));
  }

  Path writeApiServer(String... extraFlags) throws IOException {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--advertise-address=127.0.0.1",
                "--service-cluster-ip-range=10.96.0.0/12",
                "--client-ca-file=/mounted/apiserver/ca.crt",
                "--tls-cert-file=/mounted/apiserver/apiserver.crt",
                "--service-account-signing-key-file=/mounted/service-account.key",
                "--encryption-provider-config=" + root.resolve("encryption.yaml")));
    flags.addAll(List.of(extraFlags));
    return writeManifest("kube-apiserver", flags);
  }

  Path writeManifest(String name, List<String> flags) throws IOException {
    return Files.writeString(
        root.resolve(StaticPodManifest.STOPPED).resolve(name + ".yaml"),
        """
        spec:
          containers:
          - {name: %s, command: [program], args: %s, volumeMounts: [{name: pki, mountPath: /mounted}]}
          volumes: [{name: pki, hostPath: {path: %s}}]
        """
            .formatted(name, Json.writeText(flags), pki.root()));
  }

  /** Writes a key, or deletes it if the value is empty, and returns the revision. */
  long put(String key, byte[] value) {
    long revision = history.size() + 2L;
    history.add(
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(value))
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .setLease(key.startsWith("/registry/events/") ? LEASE : 0)
            .build());
    return revision;
  }

  Path snapshot() throws IOException {
    Path file = Files.write(root.resolve("snapshot.db"), new byte[0]);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      BoltWriter out = new BoltWriter(channel);
      out.bucket("key");
      for (KeyValue version : history) {
        byte[] name =
            ByteBuffer.allocate(18)
                .putLong(version.getModRevision())
                .put((byte) '_')
                .putLong(0)
                .put((byte) 't')
                .array();
        out.add(
            version.getValue().isEmpty() ? name : Arrays.copyOf(name, 17), version.toByteArray());
      }
      out.finish();
    }
    return Files.write(
        file,
        Hashing.sha256().hashBytes(Files.readAllBytes(file)).asBytes(),
        StandardOpenOption.APPEND);
  }
}
