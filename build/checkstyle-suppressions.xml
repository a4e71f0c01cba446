<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN" "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<suppressions>
  <!-- A test class is a list of cases, so it stays readable when it is longer. -->
  <suppress id="productSize" files="[\\/]src[\\/]test[\\/]"/>
  <!-- A retry with back-off may sleep; a test may not. -->
  <suppress id="sleepInTest" files="[\\/]src[\\/]main[\\/]"/>
  <!-- What users are shown polls as users do. -->
  <suppress id="sleepInTest" files="CopyImageExample\.java"/>
  <suppress id="skippedTest" files="[\\/]Prerequisites(Test)?\.java"/>
  <!-- The names of tests are their documentation. -->
  <suppress id="missingJavadocType" files="[\\/]src[\\/]test[\\/]"/>
  <!-- The routes of these records say what they are. Their Javadoc becomes the text of openapi.json. -->
  <suppress id="missingJavadocType" files="[\\/]protocol[\\/]api[\\/](\w+Api|Empty)\.java"/>
  <suppress id="javadocSentence" files="[\\/]protocol[\\/]api[\\/]\w+Api\.java"/>
  <!-- The command line speaks to its user, and a test may tell what it measured. -->
  <suppress id="standardStreams" files="[\\/]io[\\/]sealift[\\/]cli[\\/]|[\\/]src[\\/]test[\\/]"/>
</suppressions>
