package kontiki.node.setup.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import kontiki.base.process.CommandRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreflightChecksTest {
  @TempDir Path directory;

  @Test
  void reportsIncompatibleNftWithAlternative() throws IOException {
    assumeTrue(
        CommandRunner.tryRun("", List.of("unshare", "--net", "nft", "list", "tables")).isSuccess(),
        "needs root and nft");
    assertThat(PreflightChecks.nftProblem("nft")).isEmpty();

    Path old = directory.resolve("nft");
    Files.writeString(
        old, "#!/bin/sh\n! grep -q numgen || { echo 'Error: no numgen' >&2; exit 1; }\n");
    Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rwx------"));
    assertThat(PreflightChecks.nftProblem(old.toString()).orElseThrow())
        .contains("Error: no numgen", "--proxy-mode iptables");
  }

  @Test
  void distinguishesADisabledMemoryControllerFromCgroupV1() {
    assertThat(PreflightChecks.missingControllersProblem(List.of("memory"), "0::/\n"))
        .contains("cgroup_enable=memory");
    assertThat(PreflightChecks.missingControllersProblem(List.of("memory"), "1:memory:/\n0::/\n"))
        .contains("unmount the cgroup v1");
  }
}
