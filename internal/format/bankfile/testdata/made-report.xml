<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.052.001.08">
  <BkToCstmrAcctRpt>
    <GrpHdr><MsgId>M-R-1</MsgId><CreDtTm>2027-02-10T12:00:00+01:00</CreDtTm></GrpHdr>
    <Rpt>
      <Id>R-1</Id><CreDtTm>2027-02-10T12:00:00+01:00</CreDtTm>
      <Acct><Id><IBAN>XX00TEST0000000099</IBAN></Id><Ccy>EUR</Ccy></Acct>
      <Bal><Tp><CdOrPrtry><Cd>ITBD</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">2500.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>2027-02-10</Dt></Dt></Bal>
      <Ntry>
        <Amt Ccy="EUR">1234.50</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts>
        <BookgDt><DtTm>2027-02-10T09:15:00+01:00</DtTm></BookgDt><AcctSvcrRef>B1</AcctSvcrRef>
        <BkTxCd><Domn><Cd>PMNT</Cd><Fmly><Cd>RCDT</Cd><SubFmlyCd>ESCT</SubFmlyCd></Fmly></Domn></BkTxCd>
        <NtryDtls><TxDtls>
          <Refs><EndToEndId>E1</EndToEndId></Refs>
          <RltdPties><Dbtr><Pty><Nm>Test Müller</Nm></Pty></Dbtr></RltdPties>
          <RmtInf><Ustrd>account 100230</Ustrd></RmtInf>
        </TxDtls></NtryDtls>
      </Ntry>
      <Ntry>
        <Amt Ccy="EUR">30.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts><Cd>PDNG</Cd></Sts><ValDt><Dt>2027-02-11</Dt></ValDt><BkTxCd/>
      </Ntry>
      <Ntry>
        <Amt Ccy="EUR">40.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts><Prtry>HELD</Prtry></Sts><BkTxCd/>
      </Ntry>
    </Rpt>
  </BkToCstmrAcctRpt>
</Document>
