package kontiki.node.setup.maintenance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.Host;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the contract with restic from conda-forge, and checks what has changed since 0.14. */
@Tag("long")
class RecentResticTest extends ResticTest {
  private static final String SECRET = "not-for-logs";

  private String condaProgram(String condaPackage, String program) throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve(".ci"))) {
      root = root.getParent();
    }
    return Command.of(
            List.of(root + "/tests/tools/installing/conda-program", condaPackage, program))
        .runOn(host)
        .strip();
  }

  /** Returns the real host, on which the name restic means the recent program. */
  @Override
  Host hostOfRestic() throws IOException {
    String program = condaProgram("restic=0.18", "restic");
    return (Host)
        Proxy.newProxyInstance(
            Host.class.getClassLoader(),
            new Class<?>[] {Host.class},
            (_, method, arguments) -> {
              if (arguments != null && arguments[0] instanceof Command old) {
                List<String> words = new ArrayList<>(old.words());
                words.set(0, program);
                arguments[0] =
                    new Command(
                        words, old.context(), old.timeout(), old.activity(), old.progress());
              }
              try {
                return method.invoke(host, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }

  /** SELinux gives each new file a label, and refuses to remove it. Here, root sets the label. */
  @Test
  void aRestoreDoesNotRemoveTheLabelOfSeLinux() throws IOException {
    Path target = test.root().resolve("restored");
    Path directory = Files.createDirectories(target.resolve(HANDLE));
    String label = "system_u:object_r:container_file_t:s0";
    python("os.setxattr(sys.argv[1], 'security.selinux', b'" + label + "')", directory);

    restic.restore(backup("", HANDLE).id(), List.of(), target, "a volume");

    assertThat(directory.resolve("file")).hasContent("saved");
    assertThat(python("print(os.getxattr(sys.argv[1], 'security.selinux'))", directory))
        .contains(label);
  }

  private String python(String statement, Path file) throws IOException {
    return Command.of(List.of("python3", "-c", "import os, sys; " + statement, file.toString()))
        .runOn(host);
  }

  @Test
  void aNewBucketIsCreatedAndAWrongKeyFailsWithoutATimeout() throws Exception {
    String address;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = "127.0.0.1:" + free.getLocalPort();
    }
    String data = test.root().resolve("s3").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            condaProgram("minio-server", "minio"),
            "server",
            "--address",
            address,
            "--certs-dir",
            data + "-certs",
            data);
    builder
        .environment()
        .putAll(Map.of("MINIO_ROOT_USER", "backup", "MINIO_ROOT_PASSWORD", SECRET));
    builder.environment().putAll(Map.of("MINIO_UPDATE", "off", "MINIO_BROWSER", "off"));
    Process minio = builder.redirectErrorStream(true).start();
    try {
      assertThat(minio.inputReader().lines().anyMatch(line -> line.startsWith("API:"))).isTrue();
      String location = "s3:http://" + address + "/new/prefix";

      assertThatThrownBy(() -> open(location, "backup", SECRET, false))
          .hasMessageContaining("failed: The specified bucket does not exist");
      assertThat(open(location, "backup", SECRET, true).list()).isEmpty();
      for (boolean mayCreate : List.of(true, false)) {
        assertThatThrownBy(() -> open(location, "backup", "mistyped", mayCreate))
            .hasMessageContaining("failed: The request signature")
            .hasMessageNotContaining("timed out");
      }
      assertThatThrownBy(() -> open(location, "mistyped", SECRET, false))
          .hasMessageContaining("failed: The Access Key Id")
          .hasMessageContaining("Check the destination, its credentials");
    } finally {
      minio.destroyForcibly().waitFor();
    }
  }

  private BackupRepository open(String location, String key, String secret, boolean mayCreate)
      throws IOException {
    var keys = Map.of("AWS_ACCESS_KEY_ID", key, "AWS_SECRET_ACCESS_KEY", secret);
    var bucket =
        new Restic.Access(
            access.host(), new Destination(location, keys, ""), access.cache(), _ -> {});
    return new BackupRepository(bucket, "a passphrase", mayCreate);
  }
}
