package kontiki.node.setup.cli.aot;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import kontiki.base.cli.RootCommand;
import kontiki.base.tls.RsaKeys;
import kontiki.node.proxy.SampleNftRules;
import kontiki.node.setup.bootstrap.start.ClusterUpSequence;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.supervisor.SupervisorStateFile;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.KubeConfig;

/** Runs the parts of {@code up} that need no privileges, in the process that records its cache. */
final class UpAotTraining {
  private UpAotTraining() {}

  /** Writes the spec and credentials of a one-node cluster to the directory. */
  static ClusterSpec prepareCluster(Path directory) throws IOException {
    ClusterSpec spec =
        new ClusterSpec(
            UUID.randomUUID().toString(),
            ClusterSpec.localMachineId(),
            directory,
            1,
            1,
            ProcessMode.SHARED,
            Optional.empty());
    Files.createDirectories(spec.layout().temporary());
    spec.write(spec.layout().spec());
    RsaKeys.prepare(1);
    StepPrinter silent = new StepPrinter(new PrintWriter(Writer.nullWriter()));
    var _ = new ClusterUpSequence(spec, silent).prepareCredentials();
    silent.step("prepared");
    return spec;
  }

  /** Prepares another cluster, and reads the state of the running one. */
  static void run(RootCommand root, ClusterDataDirLayout running) throws IOException {
    PrintWriter silent = new PrintWriter(Writer.nullWriter());
    var _ = root.execute(silent, silent, "up", "--help");
    var _ = SampleNftRules.nftScript();
    var _ = ClusterSpec.read(prepareCluster(running.root().resolve("up")).layout().spec());
    var _ = SupervisorStateFile.read(running.state());
    try (ApiClient api = ApiClient.connect(KubeConfig.load(running.adminKubeconfig()))) {
      var _ = Json.parseObject(api.get("/api/v1/nodes"));
    }
  }
}
