package io.lodestone.operator.e2e;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Marks tests that take a {@link KubernetesNode} or a new {@link TestNamespace} as a parameter.
 * They are skipped where no node can run. If one fails, the state and the logs of its namespace are
 * printed.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(OnNode.Parameters.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@interface OnNode {
  /** Starts one node for all tests. */
  final class Parameters implements ParameterResolver, AfterEachCallback, ExecutionCondition {
    private static final ExtensionContext.Namespace OURS =
        ExtensionContext.Namespace.create(OnNode.class);

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      return KubernetesNode.isPossible()
          ? ConditionEvaluationResult.enabled("a node can run")
          : ConditionEvaluationResult.disabled("a node needs root, and what ./check unpacks");
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return Set.of(KubernetesNode.class, TestNamespace.class)
          .contains(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      KubernetesNode node = context.getRoot().getStore(OURS).computeIfAbsent(KubernetesNode.class);
      node.start();
      return parameter.getParameter().getType().equals(KubernetesNode.class)
          ? node
          : context
              .getStore(OURS)
              .computeIfAbsent(
                  TestNamespace.class, key -> node.newNamespace(), TestNamespace.class);
    }

    @Override
    public void afterEach(ExtensionContext context) {
      TestNamespace namespace =
          context.getStore(OURS).get(TestNamespace.class, TestNamespace.class);
      if (namespace != null) {
        context
            .getExecutionException()
            .ifPresent(failure -> System.out.println(namespace.diagnosis()));
        namespace.delete();
      }
    }
  }
}
