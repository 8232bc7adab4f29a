package kontiki.kvstore.server.takeover;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserChangePasswordRequest;
import kontiki.kvstore.mvcc.AuthCommand;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;

/**
 * Replays etcd's WAL onto a copy of its database, applying the missing entries through this store's
 * state machine. Single use; not thread-safe.
 */
final class EtcdLogReplayer {
  private static final int MAX_PASSWORD_BYTES = 72;

  private final StoppedEtcdMember etcdMember;
  private final EtcdDataMigration.Settings settings;

  EtcdLogReplayer(StoppedEtcdMember etcdMember, EtcdDataMigration.Settings settings) {
    this.etcdMember = etcdMember;
    this.settings = settings;
  }

  /** Replays the log and returns the resulting revision. */
  long run(Path engineDirectory, HeaderIds ids) throws IOException {
    try (MvccStore store =
        new MvccStore(RocksEngine.open(engineDirectory, RocksSettings.DEFAULT), ids)) {
      apply(store, new ChangeMembers(ChangeMembers.Kind.FOUND, etcdMember.members()));
      etcdMember
          .database()
          .alarms()
          .forEach(alarm -> apply(store, new Command.SetAlarm(alarm, true)));
      etcdMember
          .log()
          .forEach(
              Math.max(etcdMember.database().appliedIndex() + 1, etcdMember.log().first()),
              etcdMember.last(),
              entry -> {
                if (StoppedEtcdMember.read(entry)
                    instanceof EtcdLogOperation.DataChange(Command command)) {
                  apply(store, normalize(command));
                }
              });
      store.engine().flush();
      return store.state().revision();
    }
  }

  /** The result is ignored: a command that is rejected here was also rejected by etcd. */
  private static void apply(MvccStore store, Command command) {
    long index = store.state().appliedIndex() + 1;
    long term = store.state().appliedTerm();
    Entry entry = new Entry(new Entry.Origin(0, 0, term), 0, List.of(command));
    var _ = store.apply(index, term, entry, false);
  }

  private Command normalize(Command command) {
    return switch (command) {
      case Command.As as -> new Command.As(as.identity(), normalize(as.command()));
      case Command.LeaseGrant grant ->
          new Command.LeaseGrant(
              grant.id(), Math.max(grant.ttlSeconds(), settings.minLeaseTtlSeconds()));
      case Command.Auth auth -> new Command.Auth(withHashedPassword(auth.command()));
      default -> command;
    };
  }

  /** etcd 3.4 logs plaintext passwords and hashes them at apply time. */
  private AuthCommand withHashedPassword(AuthCommand command) {
    return switch (command) {
      case AuthCommand.UserAdd(AuthUserAddRequest add)
          when add.getHashedPassword().isEmpty() && !add.getOptions().getNoPassword() ->
          new AuthCommand.UserAdd(
              add.toBuilder().setHashedPassword(hash(add.getPassword())).clearPassword().build());
      case AuthCommand.UserChangePassword(AuthUserChangePasswordRequest change)
          when change.getHashedPassword().isEmpty() ->
          new AuthCommand.UserChangePassword(
              change.toBuilder()
                  .setHashedPassword(hash(change.getPassword()))
                  .clearPassword()
                  .build());
      default -> command;
    };
  }

  /** etcd 3.4 ignores everything after the first 72 bytes. */
  private String hash(String password) {
    String truncated = password.substring(0, Math.min(password.length(), MAX_PASSWORD_BYTES));
    while (truncated.getBytes(StandardCharsets.UTF_8).length > MAX_PASSWORD_BYTES) {
      truncated = truncated.substring(0, truncated.length() - 1);
    }
    return settings.passwords().hash(truncated);
  }
}
