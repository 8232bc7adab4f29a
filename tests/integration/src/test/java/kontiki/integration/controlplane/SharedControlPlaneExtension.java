package kontiki.integration.controlplane;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.setup.host.system.DirectoryTrees;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides one {@link TestControlPlane} to all tests that take it as a parameter, and stops it
 * after the last test.
 */
final class SharedControlPlaneExtension implements ParameterResolver {
  private record Instance(Path directory, TestControlPlane controlPlane) implements AutoCloseable {
    static Instance begin() {
      try {
        Path directory = Files.createTempDirectory("kontiki-house-");
        return new Instance(directory, new TestControlPlane(directory));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while starting the shared control plane", e);
      }
    }

    @Override
    public void close() throws IOException {
      controlPlane.close();
      DirectoryTrees.delete(directory);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestControlPlane.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .getOrComputeIfAbsent(Instance.class, _ -> Instance.begin(), Instance.class)
        .controlPlane();
  }
}
