package kontiki.e2e.outbound;

import java.util.List;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.support.DebianImage;
import kontiki.e2e.support.KeyPairFiles;
import kontiki.e2e.support.Registry;

/** A mirror of Docker Hub on a test host, with nginx:latest. */
public final class Mirror {
  /** Its URL on a host whose name server knows the name. */
  public static final String URL = "http://registry.test:5000";

  private static final DebianImage NGINX =
      new DebianImage(
          "nginx",
          "mkdir -p /run /var/log/nginx /var/lib/nginx /var/www/html; cp"
              + " /usr/share/nginx/html/index.html /var/www/html; echo 'user app; daemon off;"
              + " events {} http { server { listen 80; root /var/www/html; } }'"
              + " >/etc/nginx/nginx.conf; exec nginx",
          List.of("nginx"));
  private static final DebianImage POSTGRES =
      new DebianImage("postgres", "", List.of("postgresql"));
  private static final DebianImage REDIS = new DebianImage("redis", "", List.of("redis-server"));

  private final Host host;
  private final DetachedCommand registry;

  public Mirror(Host host) {
    this.host = host;
    registry = Registry.startPlain(host, host.address() + ":5000");
    push(NGINX, "latest");
  }

  /** Adds nginx, PostgreSQL and Redis with the tag "debian". */
  public void addApplicationImages() {
    List.of(NGINX, POSTGRES, REDIS).forEach(image -> push(image, "debian"));
  }

  /** Makes a host resolve Docker Hub's name to this mirror, and trust the mirror's certificate. */
  public void actAsDockerHubFor(Host client) {
    String name = "registry-1.docker.io";
    var tls = new KeyPairFiles(host, "/var/lib/hub").selfSign("hub", "DNS:" + name);
    var _ = Registry.startTls(host.address() + ":443", tls, "");
    client.write("/etc/hosts", client.read("/etc/hosts") + host.address() + " " + name + "\n");
    client.write("/etc/ssl/certs/ca-certificates.crt", host.read(tls.certificate()));
  }

  private void push(DebianImage image, String tag) {
    host.run(
            "skopeo",
            "copy",
            "--quiet",
            "--dest-tls-verify=false",
            "--dest-compress-level=1",
            "oci-archive:" + image.archive(),
            "docker://%s:5000/library/%s:%s".formatted(host.address(), image.name(), tag))
        .succeeds();
  }

  public Host host() {
    return host;
  }

  public String urlWithAddress() {
    return "http://" + host.address() + ":5000";
  }

  /** Returns how often containerd has requested the manifest of an image with this tag. */
  public long manifestRequests(String tag) {
    String request = ".*\"(GET|HEAD) /v2/library/[a-z]+/manifests/" + tag + ".*containerd.*";
    return registry.output().lines().filter(line -> line.matches(request)).count();
  }
}
