package kontiki.kvstore.server;

import java.util.List;
import java.util.Map;

/** Checks tuning flags of {@code kontiki etcd} without starting a member or touching a file. */
public final class EtcdFlagCheck {
  private EtcdFlagCheck() {}

  /**
   * Checks the flags of a command that picocli has filled in.
   *
   * @return warnings about flags of etcd that have no effect here
   * @throws EtcdMemberStartException if a member would refuse them
   */
  public static List<String> check(EtcdCommand command) {
    var _ = command.limits.limits();
    var _ = command.limits.watch();
    var _ = command.raft.settings(1, command.limits.maxRequestBytes());
    var _ = command.auth.settings();
    var _ = command.log.settings();
    var _ = command.certificates.parameters.parameters();
    var _ = command.corruption.settings(command.features.enabled());
    return UnsupportedEtcdFlagChecker.check(
        command.unmatched == null ? List.of() : command.unmatched, Map.of());
  }
}
