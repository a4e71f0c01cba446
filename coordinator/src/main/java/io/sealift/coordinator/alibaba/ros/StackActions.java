package io.sealift.coordinator.alibaba.ros;

import io.sealift.coordinator.alibaba.ecs.EcsActionContext;
import io.sealift.coordinator.alibaba.rpc.AlibabaProduct;
import io.sealift.coordinator.alibaba.rpc.Paging;
import io.sealift.coordinator.alibaba.rpc.ResourceTagActions;
import io.sealift.coordinator.alibaba.rpc.ResponseFields;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistrar;
import io.sealift.coordinator.alibaba.rpc.RpcActionRegistry;
import io.sealift.coordinator.alibaba.rpc.RpcCall;
import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.RosStackCommand.CreateStack;
import io.sealift.coordinator.command.RosStackCommand.DeleteStack;
import io.sealift.coordinator.command.RosStackCommand.KeptImages;
import io.sealift.coordinator.policy.catalog.RosStackValidator;
import io.sealift.coordinator.state.RosStack;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The API actions that create, show and delete stacks of Alibaba Cloud's Resource Orchestration
 * Service (ROS). In Sealift, a stack is a job that copies one image to several regions.
 */
public record StackActions(EcsActionContext context) {
  private static final Comparator<RosStack> NEWEST_FIRST =
      Comparator.comparing(RosStack::createdAt).reversed().thenComparing(RosStack::stackId);

  public void addTo(RpcActionRegistry registry) {
    RpcActionRegistrar actions = new RpcActionRegistrar(registry, AlibabaProduct.ROS);
    actions
        .change("CreateStack", this::create)
        .required("RegionId", "StackName")
        .withLongText(TemplateValidator.MAX_BYTES)
        .honoured(
            "TemplateBody",
            "TemplateId",
            "Parameters.N.ParameterKey",
            "Parameters.N.ParameterValue",
            "TimeoutInMinutes",
            "Tags.N.Key",
            "Tags.N.Value",
            "ResourceGroupId",
            "DisableRollback",
            "Parallelism",
            "ClientToken")
        .unsupported(
            "TemplateURL",
            "TemplateVersion",
            "TemplateScratchId",
            "TemplateScratchRegionId",
            "NotificationURLs.N",
            "StackPolicyBody",
            "StackPolicyURL",
            "RamRoleName",
            "CreateOption",
            "CreateOptions.N")
        .ignored("DeletionProtection", "a stack can always be deleted", "Disabled");
    addTerraformActions(actions);
    actions
        .read("GetStack", this::get)
        .required("RegionId", "StackId")
        .honoured("ShowResourceProgress", "OutputOption")
        .ignored("ClientToken", "reading changes nothing")
        .unsupported("LogOption");
    actions
        .read("ListStacks", this::list)
        .required("RegionId")
        .honoured(
            "StackId",
            "StackIds.N",
            "StackName.N",
            "Status.N",
            "ResourceGroupId",
            "PageNumber",
            "PageSize")
        .ignoredFlag("ShowNestedStack", "there are no nested stacks")
        .unsupported("ParentStackId", "StartTime", "EndTime", "Tag.N.Key", "Tag.N.Value");
    actions.read("ListStackResources", this::resources).required("RegionId", "StackId");
    actions
        .change("DeleteStack", this::delete)
        .required("RegionId", "StackId")
        .honoured("RetainAllResources", "Parallelism")
        .unsupported("RetainResources.N", "RamRoleName", "DeleteOptions.N");
  }

  /** Registers the ROS API's update, policy, template and tag actions, which Terraform calls. */
  private void addTerraformActions(RpcActionRegistrar actions) {
    actions
        .change("UpdateStack", this::update)
        .required("RegionId", "StackId")
        .withLongText(TemplateValidator.MAX_BYTES)
        .honoured(
            "TemplateBody",
            "TemplateId",
            "Parameters.N.ParameterKey",
            "Parameters.N.ParameterValue",
            "TimeoutInMinutes",
            "DisableRollback")
        .ignored("ClientToken", "the nonce already prevents a second update");
    actions.read("GetStackPolicy", this::policy).required("RegionId", "StackId");
    actions.read("GetTemplate", this::template).required("RegionId", "StackId");
    new ResourceTagActions(
            "stack",
            ResourceType.STACK,
            this::tags,
            tags -> new ResponseFields().array("TagResources", tags))
        .addTo(actions);
  }

  private CompletionStage<ResponseFields> create(RpcCall call) {
    RpcParameters parameters = call.parameters();
    CreateStack command =
        new CreateStack(
            CopyImagesTemplate.toStackRequest(parameters, context.clientToken(parameters)));
    return call.send(command, id -> new ResponseFields().put("StackId", id));
  }

  private CompletionStage<ResponseFields> update(RpcCall call) {
    return call.send(
        CopyImagesTemplate.toUpdateCommand(call.parameters()),
        id -> new ResponseFields().put("StackId", id));
  }

  private ResponseFields template(RpcCall call) {
    RosStack stack = context.read(state -> requireStack(state, call));
    return new ResponseFields()
        .put("StackId", stack.stackId())
        .put("RegionId", stack.region().value())
        .put("TemplateBody", stack.template().orElse(TemplateValidator.MINIMAL_TEMPLATE));
  }

  /**
   * Answers {@code GetStackPolicy} with an empty policy, because Sealift does not support policies.
   */
  private ResponseFields policy(RpcCall call) {
    RosStack _ = context.read(state -> requireStack(state, call));
    return new ResponseFields().put("StackPolicyBody", "");
  }

  private Map<String, String> tags(RpcCall call, String stackId) {
    return context.read(state ->
        new RosStackValidator(state, call.account())
            .requireStack(call.parameters().text("RegionId"), stackId)
            .tags());
  }

  private CompletionStage<ResponseFields> delete(RpcCall call) {
    // Validate Parallelism, but ignore its value: all copied images are deleted at once.
    call.parameters().number("Parallelism", 0, Integer.MAX_VALUE);
    boolean retain = call.parameters().flag("RetainAllResources").orElse(false);
    DeleteStack command =
        new DeleteStack(
            call.required("RegionId"),
            call.required("StackId"),
            retain ? KeptImages.ALL : KeptImages.NONE);
    return call.send(command);
  }

  private static RosStack requireStack(ClusterState state, RpcCall call) {
    return new RosStackValidator(state, call.account())
        .requireStack(Optional.of(call.required("RegionId")), call.required("StackId"));
  }

  private ResponseFields get(RpcCall call) {
    String outputOption = enumParameter(call, "OutputOption", "Enabled", "Disabled");
    String progressOption =
        enumParameter(
            call, "ShowResourceProgress", "Disabled", "PercentageOnly", "EnabledIfCreateStack");
    return context.read(state -> stackDetails(state, call, outputOption, progressOption));
  }

  /** Returns a parameter that must be one of these words. The first word is the default. */
  private static String enumParameter(RpcCall call, String name, String... allowedValues) {
    return call.parameters()
        .oneOf(name, RpcException.invalid(name), allowedValues)
        .orElse(allowedValues[0]);
  }

  private ResponseFields stackDetails(
      ClusterState state, RpcCall call, String outputOption, String progressOption) {
    StackResponseMapper mapper = new StackResponseMapper(state);
    RosStack stack = requireStack(state, call);
    ResponseFields response = mapper.details(stack);
    if (outputOption.equals("Enabled")) {
      response.array("Outputs", mapper.outputs(stack));
    }
    if (!progressOption.equals("Disabled")) {
      StackProgress stackProgress =
          new StackProgress(state, context.progress(), call.now(), mapper.targets(stack));
      response.put(
          "ResourceProgress",
          progressOption.equals("PercentageOnly")
              ? stackProgress.percentage()
              : stackProgress.counts());
    }
    return response;
  }

  private ResponseFields resources(RpcCall call) {
    return context.read(
        state -> new StackResponseMapper(state).resources(requireStack(state, call)));
  }

  private ResponseFields list(RpcCall call) {
    RpcParameters parameters = call.parameters();
    RegionId region = context.region(parameters);
    return context.read(state -> page(state, call, region));
  }

  private static ResponseFields page(ClusterState state, RpcCall call, RegionId region) {
    RpcParameters parameters = call.parameters();
    StackResponseMapper mapper = new StackResponseMapper(state);
    Optional<String> id = parameters.text("StackId");
    List<String> ids = parameters.list("StackIds");
    List<String> names = parameters.list("StackName");
    List<String> statuses = parameters.list("Status");
    Optional<String> group = parameters.text("ResourceGroupId");
    Stream<RosStack> matchingStacks =
        state.all(RosStack.class, RosStack.KIND).stream()
            .filter(stack -> stack.account().equals(call.account()))
            .filter(stack -> stack.region().equals(region))
            .filter(stack -> id.isEmpty() || id.get().equals(stack.stackId()))
            .filter(stack -> ids.isEmpty() || ids.contains(stack.stackId()))
            .filter(stack -> names.isEmpty() || names.contains(stack.name()))
            .filter(stack -> group.isEmpty() || group.equals(stack.resourceGroup()))
            .filter(stack ->
                statuses.isEmpty() ? !stack.isDeleted() : statuses.contains(mapper.status(stack)))
            .sorted(NEWEST_FIRST);
    Paging.Page<RosStack> page = Paging.byNumber(parameters, matchingStacks.toList());
    return page.head().array("Stacks", page.items().stream().map(mapper::summary));
  }
}
