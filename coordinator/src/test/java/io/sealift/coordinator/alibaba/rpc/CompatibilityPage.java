package io.sealift.coordinator.alibaba.rpc;

import io.sealift.coordinator.alibaba.rpc.ParameterRule.Honoured;
import io.sealift.coordinator.alibaba.rpc.ParameterRule.Ignored;
import io.sealift.coordinator.alibaba.rpc.ParameterRule.Optionality;
import io.sealift.coordinator.alibaba.rpc.ParameterRule.Refused;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Generates the list of the actions from their declarations. */
public final class CompatibilityPage {
  private CompatibilityPage() {}

  public static String write(RpcActionRegistry actions) {
    StringBuilder page = new StringBuilder();
    for (AlibabaProduct product : AlibabaProduct.values()) {
      page.append("\n### %s %s%n".formatted(product.title(), product.version()));
      List<ActionSpec> specs =
          actions.all().stream()
              .filter(spec -> spec.product() == product)
              .sorted(Comparator.comparing(ActionSpec::name))
              .toList();
      specs.forEach(spec -> page.append(section(spec)));
    }
    return page.toString().replace("\r\n", "\n");
  }

  private static String section(ActionSpec spec) {
    StringBuilder section = new StringBuilder("\n#### %s%n%n".formatted(spec.name()));
    line(section, "required", spec, rule -> isHonoured(rule, Optionality.REQUIRED));
    line(
        section,
        "optional",
        spec,
        rule -> isHonoured(rule, Optionality.OPTIONAL) && !isAdded(rule));
    line(section, "added", spec, CompatibilityPage::isAdded);
    for (ParameterRule rule : spec.rules()) {
      if (rule.treatment() instanceof Ignored && !rule.note().equals(ActionSpec.LEGACY_NOTE)) {
        section.append("- ignored: `%s` (%s)%n".formatted(rule.name(), rule.note()));
      }
      if (rule.treatment() instanceof Refused refused) {
        section.append(
            "- refused: `%s`, %d `%s`%n".formatted(rule.name(), refused.status(), refused.code()));
      }
    }
    return section.toString();
  }

  private interface Choice {
    boolean takes(ParameterRule rule);
  }

  private static void line(StringBuilder section, String word, ActionSpec spec, Choice choice) {
    String names =
        spec.rules().stream()
            .filter(choice::takes)
            .map(rule -> "`" + rule.name() + "`")
            .collect(Collectors.joining(", "));
    if (!names.isEmpty()) {
      section.append("- %s: %s%n".formatted(word, names));
    }
  }

  private static boolean isHonoured(ParameterRule rule, Optionality need) {
    return rule.treatment() instanceof Honoured honoured && honoured.optionality() == need;
  }

  private static boolean isAdded(ParameterRule rule) {
    return rule.note().equals(ActionSpec.ADDED_NOTE);
  }
}
