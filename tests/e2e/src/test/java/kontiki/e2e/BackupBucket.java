package kontiki.e2e;

import static kontiki.e2e.fixture.Poll.within;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Result;

/** A versioned bucket of MinIO. Its user "worker" has the add-only policy from the manual. */
final class BackupBucket {
  /** The flags that name the files of {@link #giveAccess}. */
  static final String ACCESS = " --passphrase-file /var/lib/phrase --env-file /var/lib/s3.env";

  static final String KEYS =
      "AWS_ACCESS_KEY_ID=backup\r\nexport AWS_SECRET_ACCESS_KEY='not-for-logs'\r\n";

  private final Host host;
  private final String mc = LocalCommands.condaProgram("minio-client", "mc") + " -C /var/lib/mc ";

  /** Starts the server on a host that sees the local programs. */
  BackupBucket(Host host) throws IOException {
    this.host = host;
    String server =
        "MINIO_ROOT_USER=backup MINIO_ROOT_PASSWORD=not-for-logs MINIO_UPDATE=off exec %s server --certs-dir /var/lib/certs /var/lib/s3"
            .formatted(LocalCommands.condaProgram("minio-server", "minio"));
    new DetachedCommand(host, "s3", List.of("sh", "-c", server));
    host.write(
        "/var/lib/policy",
        manualBlock("json", 0).replace("BUCKET", "backups").replace("PREFIX", "shop"));
    within(60, () -> mc("alias set s3 " + url() + " backup not-for-logs").succeeds());
    for (String command :
        List.of(
            "mb --with-versioning s3/backups",
            "admin user add s3 worker not-for-logs",
            "admin policy create s3 add-only /var/lib/policy",
            "admin policy attach s3 add-only --user worker",
            "alias set worker " + url() + " worker not-for-logs")) {
      mc(command).succeeds();
    }
  }

  /** Returns a code block of the manual's page on protecting backups. */
  static String manualBlock(String language, int index) throws IOException {
    String manual = Files.readString(LocalCommands.ROOT.resolve("docs/backup-security.md"));
    return manual.split("```" + language + "\n", -1)[index + 1].split("```", -1)[0];
  }

  /** Writes the passphrase, the administrator's keys and the worker's keys to the host. */
  static Host giveAccess(Host host) {
    host.write("/var/lib/phrase", "correct horse battery staple\n");
    host.write("/var/lib/s3.env", KEYS);
    host.write("/var/lib/worker.env", KEYS.replace("=backup", "=worker"));
    return host;
  }

  String url() {
    return "http://" + host.address() + ":9000";
  }

  String destination() {
    return "s3:" + url() + "/backups/shop";
  }

  /** Runs MinIO's client. The aliases "s3" and "worker" stand for the two users. */
  Result mc(String arguments) {
    return host.shell(mc + arguments);
  }
}
