package kontiki.node.host.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives each test one or more {@link TestNamespace} instances on the cluster that {@code
 * .ci/testing/conformance} names. Without a cluster the test is skipped with a message.
 */
final class LiveClusterExtension implements ExecutionCondition, ParameterResolver {
  private static final String KUBECONFIG = System.getProperty("conformance.kubeconfig", "");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return KUBECONFIG.isEmpty()
        ? ConditionEvaluationResult.disabled(
            "needs a running cluster: .ci/testing/conformance has one")
        : ConditionEvaluationResult.enabled("on " + KUBECONFIG);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestNamespace.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getStore(
            ExtensionContext.Namespace.create(LiveClusterExtension.class, context.getUniqueId()))
        .getOrComputeIfAbsent(
            parameter.getIndex(), _ -> open(Path.of(KUBECONFIG)), TestNamespace.class);
  }

  private static TestNamespace open(Path kubeconfig) {
    try {
      return new TestNamespace(kubeconfig);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
