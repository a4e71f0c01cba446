package io.sealift.coordinator.alibaba.ros;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A template is accepted only if the stack does all that it says. */
class TemplateValidatorTest {
  private static String template(String ofCopy, String more) {
    return "Resources: {Copy: {Type: 'ALIYUN::ECS::CopyImage', %s}}\n%s".formatted(ofCopy, more);
  }

  @Test
  void propertiesMayReferToTheParameters() {
    String copy =
        """
        Count: {'Fn::Length': {Ref: Destinations}}, Properties: {ImageId: {Ref: ImageId}, Encrypted:
          {'Fn::Jq': [First, .Encrypted, {'Fn::Select': [{Ref: 'ALIYUN::Index'}, {Ref: Destinations}]}]}}\
        """;
    String body = template(copy, "Parameters: {ResourceGroupId: {Type: String, Default: Null}}");

    assertThatCode(() -> TemplateValidator.check(body)).doesNotThrowAnyException();
    assertThatCode(() -> TemplateValidator.check(TemplateValidator.MINIMAL_TEMPLATE))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Properties: {Encrypted: true}|''|Encrypted would have no effect",
        "Properties: {ImageId: {Ref: Tag}}|''|ImageId would have no effect",
        "Properties: {SourceRegionId: west}|''|SourceRegionId would have no effect",
        "Properties: [Encrypted]|''|must be objects",
        "Count: 2|''|Count would have no effect",
        "DeletionPolicy: Retain|''|DeletionPolicy is not supported",
        "''|Parameters: {Tag: {Default: [a]}}|Default would have no effect",
        "''|Outputs: {Mine: {}}|Mine is not supported",
        "''|Conditions: {}|Conditions is not supported",
        "''|Resources: {}|must be JSON or YAML",
        "''|--- {a: b}|must be JSON or YAML",
        "}, Second: {|''|must have one resource"
      })
  void aPartWithoutEffectIsRefusedByName(String ofCopy, String more, String message) {
    assertThatThrownBy(() -> TemplateValidator.check(template(ofCopy, more)))
        .isInstanceOf(RpcException.class)
        .hasMessageContaining(message);
  }

  @Test
  void deepNestingIsRefused() {
    String body = template("", "Metadata: " + "[".repeat(40) + "]".repeat(40));
    assertThatThrownBy(() -> TemplateValidator.check(body))
        .hasMessageContaining("must be JSON or YAML");
  }
}
