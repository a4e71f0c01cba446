package io.sealift.protocol.api;

/**
 * The message format that a webhook's receiver expects. {@code JSON} has the text in Slack's form,
 * which many other chats also read, and the events for programs. {@code GOOGLE} is Google Chat.
 */
public enum WebhookFormat {
  JSON,
  SLACK,
  TEAMS,
  DISCORD,
  GOOGLE,
  TELEGRAM,
  NTFY,
  GOTIFY,
  DINGTALK,
  WECOM,
  FEISHU
}
