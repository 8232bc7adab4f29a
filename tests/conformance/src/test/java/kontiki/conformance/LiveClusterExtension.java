package kontiki.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives a test the {@link LiveCluster}, or one or more {@link TestNamespace} instances on it. With
 * {@code -Dconformance.kubeconfig=FILE}, the namespaces are on that cluster instead.
 */
public final class LiveClusterExtension implements ParameterResolver {
  private static final String KUBECONFIG = System.getProperty("conformance.kubeconfig", "");

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == TestNamespace.class || type == LiveCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (parameter.getParameter().getType() == LiveCluster.class) {
      return LiveCluster.of(context);
    }
    Path kubeconfig =
        KUBECONFIG.isEmpty() ? LiveCluster.of(context).kubeconfig() : Path.of(KUBECONFIG);
    return context
        .getStore(
            ExtensionContext.Namespace.create(LiveClusterExtension.class, context.getUniqueId()))
        .getOrComputeIfAbsent(parameter.getIndex(), _ -> open(kubeconfig), TestNamespace.class);
  }

  private static TestNamespace open(Path kubeconfig) {
    try {
      return new TestNamespace(kubeconfig);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
