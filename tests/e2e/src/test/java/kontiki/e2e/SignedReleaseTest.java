package kontiki.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.e2e.fixture.GuestHost;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Packages;
import kontiki.e2e.fixture.Result;
import kontiki.e2e.fixture.Testbed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Installs the package in a guest, from a signed website that the guest serves on loopback. */
@Tag("long")
class SignedReleaseTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final String INSTALL = "curl -fsS http://127.0.0.1:8000/install.sh | sh -s -- ";

  private static final String SIGN =
      """
      export GNUPGHOME=$PWD/keys
      mkdir -m 700 keys release
      trap 'gpgconf --kill gpg-agent' EXIT
      ln -s "$1" "${1%.deb}.tar.gz" release
      gpg --batch --passphrase '' --quick-generate-key throwaway rsa3072 sign 1d
      "$2/node/distribution/releasing/site" throwaway http://127.0.0.1:8000 release site
      tar -cf site.tar site
      rm -r site
      """;

  /** Changes a byte of both packages, or changes it back. */
  private static final String TOGGLE_A_BYTE =
      """
      for file in /srv/site/*/kontiki_*.deb /srv/site/*/kontiki_*.tar.gz; do
        byte=$(od -An -tu1 -j5000 -N1 "$file")
        printf "\\\\$(printf %o $((byte ^ 1)))" | dd of="$file" bs=1 seek=5000 conv=notrunc
      done
      """;

  @RegisterExtension final Testbed testbed = new Testbed(GuestHost::new);

  private Host host;

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void installsOnlyWhatWasSignedAndRunsTheQuickStart() throws IOException {
    Path work = Files.createDirectory(testbed.directory().resolve("signing"));
    String debianPackage = Packages.debian().toAbsolutePath().toString();
    List<String> script = List.of("env", "--chdir=" + work, "bash", "-ec", SIGN, "sign");
    LocalCommands.run(
            TIMEOUT, "", LocalCommands.concat(script, debianPackage, LocalCommands.ROOT.toString()))
        .succeeds();
    host = testbed.addHost("laptop");
    run("tar -C /srv -xf " + host.share(work.resolve("site.tar"))).succeeds();
    run("rm -f /etc/apt/sources.list /etc/apt/apt.conf.d/*; busybox httpd -p 127.0.0.1:8000 -h"
            + " /srv/site")
        .succeeds();

    testbed.step("a changed index is refused");
    run("cd /srv/site; cp InRelease ..; sed -i s/Kontiki/Kontika/ InRelease").succeeds();
    run(INSTALL).fails("is not signed");
    run("mv /srv/InRelease /srv/site").succeeds();

    testbed.step("changed packages are refused");
    run(TOGGLE_A_BYTE).succeeds();
    run(INSTALL).fails("Hash Sum mismatch");
    run(INSTALL + "--archive").fails("was changed or damaged");
    assertThat(host.exists("/usr/lib/kontiki")).isFalse();

    testbed.step("the unchanged package is installed, and runs the quick start");
    run(TOGGLE_A_BYTE).succeeds();
    run(INSTALL).succeeds("is installed");
    run(QuickStartTest.offlineStart().replace("./kontiki", "kontiki")).succeeds("You've hit web-");

    testbed.step("the tar archive can be installed instead");
    run("dpkg --purge kontiki").succeeds();
    run(INSTALL + "--archive && kontiki --version").succeeds("^kontiki \\d");
  }

  private Result run(String script) {
    return host.run(TIMEOUT, "", List.of("bash", "-ec", script));
  }
}
