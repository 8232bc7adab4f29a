package kontiki.kvstore.server;

import picocli.CommandLine.IVersionProvider;

/**
 * The etcd release whose protocol this server implements. Clients depend on it: kube-apiserver
 * trusts RequestProgress from 3.5.13 on.
 */
public final class EtcdVersion {
  public static final String SERVER = "3.7.1";
  public static final String CLUSTER = "3.7.0";

  /** The schema version of snapshots. 3.7 has the same schema, but 3.6 would reject that label. */
  public static final String STORAGE = "3.6.0";

  private EtcdVersion() {}

  /** Prints the version in etcd's format, because tools parse the first line. */
  static final class VersionProvider implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {
        "etcd Version: " + SERVER,
        "Server: Kontiki (see kontiki --version)",
        "Java Version: " + Runtime.version(),
        "Java OS/Arch: " + System.getProperty("os.name") + "/" + System.getProperty("os.arch")
      };
    }
  }
}
