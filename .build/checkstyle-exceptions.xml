<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN"
  "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<!-- Exceptions from the house style. This list may only shrink; a new line needs its reason beside it. -->
<suppressions>
  <!-- A sealed family is nested in one file, and these have a record for every kind of log entry and of message. -->
  <suppress checks="FileLength" files="(command[/\\]Command|gateway[/\\]GatewayMessage)\.java"/>
</suppressions>
