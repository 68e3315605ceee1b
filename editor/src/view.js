// The editor as the user sees it.

export {};
