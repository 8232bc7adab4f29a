package kontiki.integration.gateway;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Debian's nginx in the place of ingress-nginx. It is restarted for each scenario. */
final class NginxProxy extends OriginalProxy {
  private final Map<String, EchoPod> pods;

  NginxProxy(Map<String, EchoPod> pods, Path directory) throws IOException {
    super(directory);
    this.pods = pods;
    Files.writeString(directory.resolve("users"), IngressScenario.USERS);
    try (InputStream lua = NginxProxy.class.getResourceAsStream("balancer.lua")) {
      Files.copy(lua, directory.resolve("balancer.lua"));
    }
  }

  @Override
  void serve(IngressScenario scenario) throws IOException {
    Files.writeString(
        directory.resolve("nginx.conf"),
        NginxConfiguration.of(new NginxModel(scenario), pods, plainPort, securePort));
    // Debian installs nginx outside of an ordinary user's PATH.
    restart(
        new ProcessBuilder(
            "sh", "-c", "PATH=$PATH:/usr/sbin exec nginx -e stderr -p \"$PWD\" -c nginx.conf"));
    awaitResponse(NginxModel.ABSENT, response -> response.status() == 404);
  }
}
