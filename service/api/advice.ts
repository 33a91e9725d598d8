/** A server's advice names the call that a program makes. An operator needs the command for it. */
export function withCommands(message: string): string {
  const call = /call replaceMember\("([^"]+)", "\1", address\) on a member/g;
  return message.replace(call, "run quorate members replace $1");
}
