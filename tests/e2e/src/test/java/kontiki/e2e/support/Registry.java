package kontiki.e2e.support;

import static kontiki.e2e.fixture.LocalCommands.concat;

import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Poll;

/** Starts image registries on a test host. All registries of a host serve the same images. */
public final class Registry {
  /** The user and password that a private registry accepts. */
  public static final String LOGIN = "tester:pa\"ss\\w0rd";

  private static final String HTPASSWD =
      "tester:$2y$04$kontikikontikikontiki.nBK2Ev9FWF6HzWhSne6YlHifXJXMDhe\n";

  private Registry() {}

  /**
   * Starts a registry with plain HTTP.
   *
   * @param prefix a command that runs the registry in another network namespace, or nothing
   */
  public static DetachedCommand startPlain(Host host, String address, String... prefix) {
    return start(host, "http", address, "http: {addr: '%s'}\n".formatted(address), List.of(prefix));
  }

  /** Starts a registry that needs TLS and {@link #LOGIN}. */
  public static DetachedCommand startPrivate(String address, KeyPairFiles tls) {
    tls.host().write("/var/lib/htpasswd", HTPASSWD);
    return startTls(address, tls, "auth: {htpasswd: {realm: test, path: /var/lib/htpasswd}}");
  }

  /** Starts a registry that needs TLS, with further lines for its configuration file. */
  public static DetachedCommand startTls(String address, KeyPairFiles tls, String moreSettings) {
    String settings =
        "http: {addr: '%s', tls: {certificate: %s, key: %s}}\n%s\n"
            .formatted(address, tls.certificate(), tls.key(), moreSettings);
    return start(tls.host(), "https", address, settings, List.of());
  }

  private static DetachedCommand start(
      Host host, String scheme, String address, String settings, List<String> prefix) {
    String name = "registry-" + address;
    String file = "/var/lib/" + name + ".yaml";
    host.write(
        file,
        "version: 0.1\nstorage: {filesystem: {rootdirectory: /var/lib/registry}}\n" + settings);
    var registry =
        new DetachedCommand(host, name, concat(prefix, "docker-registry", "serve", file));
    List<String> probe =
        concat(prefix, "curl", "-sSk", "--noproxy", "*", scheme + "://" + address + "/v2/");
    Poll.within(30, () -> host.run(probe).succeeds());
    return registry;
  }
}
